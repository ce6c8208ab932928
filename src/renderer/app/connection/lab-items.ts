/**
 * Keeps lesson results and preferences in the lab's settings folder. A change waits in localStorage until the lab has
 * saved it, which also tells the other tabs. What an earlier release left there is taken over in the same way.
 */
import { SECRET_HEADER } from '../../../shared/api/connection'
import {
  changeOf,
  ITEM_KEYS,
  type ItemKey,
  type Items,
  PROGRESS_KEY,
  SAVED_ITEMS_PATH,
  type SavedReply,
  withChange
} from '../../../shared/api/saved-items'
import type { Fields } from '../../../shared/util/fields'
import { toast } from '../../actions/window'
import { type ItemStorage, moveItemsTo } from '../../ui/saved-items'
import { fieldsIn, readStored } from '../../ui/storage'
import { pageSecret } from './secret'

const NO_ANSWER = 'the lab does not answer'

/** Moves the items to the lab's folder, if the lab has one to offer. Never rejects. */
export async function keepItemsInLab(): Promise<void> {
  const items = new LabItems()
  await items.refresh()
  if (items.isOffered) moveItemsTo(items)
}

class LabItems implements ItemStorage {
  isOffered = true
  /** What the folder held at the last reply. */
  #saved: Items = {}
  /** This tab's unsaved changes. The browser may forbid localStorage, and another tab may clear it. */
  readonly #unsaved: Items = {}
  #last: Promise<void> = Promise.resolve()
  /** The exchange that waits for the last one. It takes all changes made until it starts. */
  #next: Promise<void> | null = null
  #hasWarned = false

  constructor() {
    for (const key of ITEM_KEYS) this.#unsaved[key] = this.#waiting(key)
  }

  getItem(key: ItemKey): string {
    return JSON.stringify(withChange(key, this.#saved[key], this.#waiting(key)))
  }

  setItem(key: ItemKey, text: string): void {
    const before = this.getItem(key)
    if (text === before) return
    this.#unsaved[key] = withChange(key, this.#unsaved[key], changeOf(key, fieldsIn(before), fieldsIn(text)))
    tryStorage(() => localStorage.setItem(key, JSON.stringify(this.#waiting(key))))
    void this.refresh()
  }

  refresh(): Promise<void> {
    return (this.#next ??= this.#last =
      this.#last.then(() => {
        this.#next = null
        return this.#exchange()
      }))
  }

  /** The unsaved changes of all tabs. */
  #waiting(key: ItemKey): Fields | undefined {
    const stored = readStored(key)
    return stored == null ? this.#unsaved[key] : withChange(key, fieldsIn(stored), this.#unsaved[key])
  }

  async #exchange(): Promise<void> {
    const sent = ITEM_KEYS.map((key) => ({ key, own: this.#unsaved[key], stored: readStored(key) }))
    // A tab that only listens sends nothing, or it could undo a newer change of the tab that it has heard from.
    const changes: Items = Object.fromEntries(sent.map(({ key, own }) => [key, own && this.#waiting(key)]))
    const reply = await this.#post(changes).catch(() => null)
    // The window reports a lab that has stopped. Only results are worth another warning.
    if (reply === null) return this.#warn(this.#unsaved[PROGRESS_KEY] && NO_ANSWER)
    this.#saved = { ...this.#saved, ...reply.items }
    for (const { key, own, stored } of sent) {
      this.#warn(reply.problems[key])
      if (own === undefined || key in reply.problems) continue
      if (this.#unsaved[key] === own) delete this.#unsaved[key]
      if (readStored(key) === stored) tryStorage(() => localStorage.removeItem(key))
    }
  }

  async #post(changes: Items): Promise<SavedReply | null> {
    const headers = { [SECRET_HEADER]: pageSecret(), 'content-type': 'application/json' }
    const response = await fetch(SAVED_ITEMS_PATH, { method: 'POST', headers, body: JSON.stringify(changes) })
    if (response.status === 405) this.isOffered = false
    return response.ok ? ((await response.json()) as SavedReply) : null
  }

  #warn(problem: string | undefined): void {
    if (problem === undefined || this.#hasWarned) return
    this.#hasWarned = true
    toast(
      'warn',
      `Lesson results and preferences are not saved for the lab’s next start (${problem}). Export your results before you close the page.`
    )
  }
}

/** The lab still gets a change that the browser refuses to store. */
function tryStorage(write: () => void): void {
  try {
    write()
  } catch {
    // Storage is full or forbidden.
  }
}
