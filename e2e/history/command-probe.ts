/** Operates the window's commands and controls from inside the page, and reports what each one sends to the lab. */
import type { Page } from '@playwright/test'

/** What one command or control did. */
export interface Effect {
  /** The title of the command, followed by the label of the control. */
  name: string
  calls: { command: string; request: { of?: string } }[]
  /** The text of the dialog that held the control or that the command opened, and of the toasts that followed. */
  text: string
  /** Whether the window has returned to the live ring. */
  isLive: boolean
}

interface Probe {
  /** The palette's commands that are not blocked. */
  commands(): Promise<string[]>
  /** Runs a command. `controls` has the labels of the enabled controls that it brought up. */
  run(title: string): Promise<(Effect & { controls: string[]; isDialog: boolean }) | null>
  /** Operates a control; null if it is not on the screen. */
  operate(title: string, label: string): Promise<Effect | null>
  closeDialogs(): Promise<void>
}

declare global {
  interface Window {
    probe: Probe
  }
}

/**
 * Installs `window.probe`. Only the `forwarded` commands reach the lab. The probe records and refuses the others, so that
 * every control meets the same ring and none opens a port.
 */
export function installProbe(page: Page, forwarded: readonly string[]): Promise<void> {
  return page.evaluate((allowed) => {
    const calls: Effect['calls'] = []
    const pending = new Set<number>()
    const onMessage = ({ data }: MessageEvent<string>) => {
      if (!data.startsWith('{"t":"update"')) pending.delete((JSON.parse(data) as { id: number }).id)
    }
    const send = Reflect.get(WebSocket.prototype, 'send')
    WebSocket.prototype.send = function (this: WebSocket, text: string) {
      const { t, id, command, request } = JSON.parse(text)
      // The lab answers a poll of the sharing status only when that changes.
      if (t !== 'call' || request.seen !== undefined) return send.call(this, text)
      calls.push({ command, request })
      pending.add(id)
      this.addEventListener('message', onMessage)
      if (allowed.includes(command)) return send.call(this, text)
      const reply = { ok: false, error: { code: 'conflict', message: 'refused by the test' } }
      const data = JSON.stringify({ t: 'reply', id, reply })
      setTimeout(() => this.dispatchEvent(new MessageEvent('message', { data })))
    }
    // Build Chord would open the editor in another tab.
    window.open = () => null

    const all = (selector: string, root: ParentNode = document) => [...root.querySelectorAll<HTMLElement>(selector)]
    const frame = () => new Promise(requestAnimationFrame)
    const idle = async () => {
      for (let quietFrames = 0; quietFrames < 2; quietFrames = pending.size === 0 ? quietFrames + 1 : 0) await frame()
    }
    const press = (target: Element, key: string, ctrlKey = false) =>
      target.dispatchEvent(new KeyboardEvent('keydown', { key, ctrlKey, bubbles: true, cancelable: true }))
    const topDialog = () => all('[role=dialog], [role=alertdialog]').findLast((one) => one.checkVisibility())
    const dialogText = () => all('.dialog').at(-1)?.innerText ?? ''

    /** Labels that differ only in ids or numbers stand for the same control. */
    const labelOf = (control: HTMLElement) =>
      (control.ariaLabel ?? (control as HTMLInputElement).labels?.[0]?.textContent ?? control.textContent ?? '')
        .replace(/\b(?=[a-f]*\d)[\da-f]+\b/g, '#')
        .trim()
    /** Those of the open dialog, or else of the panels. Drop-down lists and the ways out send nothing. */
    const controls = () =>
      (all('.dialog').length > 0 ? all('.dialog').slice(-1) : all('.side, .drawer-body'))
        .flatMap((root) => all('button:enabled:not([aria-haspopup]), input:enabled:not([type=file])', root))
        .filter(
          (one) => one.checkVisibility() && one.ariaDisabled !== 'true' && !/^(Close|Cancel)\b/.test(labelOf(one))
        )

    const closeDialogs = async () => {
      for (let dialog = topDialog(); dialog !== undefined; dialog = topDialog()) {
        press(dialog, 'Escape')
        await idle()
      }
    }
    const openPalette = async () => {
      await closeDialogs()
      press(document.body, 'k', true)
      await idle()
      const titles = all('.palette [role=option] > .cut:not(.hint)')
      if (titles.length === 0) throw new Error('the palette did not open')
      return new Map(titles.map((title) => [title.textContent ?? '', title]))
    }
    const effectOf = async (name: string, act: () => void): Promise<Effect> => {
      for (const dismiss of all('.toast [aria-label=Dismiss]')) dismiss.click()
      const before = dialogText()
      calls.length = 0
      act()
      await idle()
      const text = [before || dialogText(), ...all('.toast').map((toast) => toast.innerText)].join('\n')
      return { name, calls: [...calls], text, isLive: all('.banner.past').length === 0 }
    }
    const operate = (control: HTMLElement) => {
      if (!(control instanceof HTMLInputElement) || !/^\d+$/.test(control.value)) return control.click()
      control.focus()
      control.select()
      document.execCommand('insertText', false, String(Number(control.value) + 1))
      control.blur()
    }

    const seen = new Set<string>()
    window.probe = {
      closeDialogs,
      commands: async () => [...(await openPalette()).keys()],
      async run(title) {
        const option = (await openPalette()).get(title)
        if (option === undefined) return null
        const effect = await effectOf(title, () => option.click())
        // Dialogs share labels, such as "Export live ring". The controls of a panel are tried once.
        const scope = all('.dialog h2').at(-1)?.textContent ?? ''
        const labels = [...new Set(controls().map(labelOf))].filter((label) => !seen.has(`${scope}/${label}`))
        for (const label of labels) seen.add(`${scope}/${label}`)
        return { ...effect, controls: labels, isDialog: scope !== '' }
      },
      async operate(title, label) {
        const control = controls().find((one) => labelOf(one) === label)
        return control === undefined ? null : effectOf(`${title} > ${label}`, () => operate(control))
      }
    }
  }, forwarded)
}
