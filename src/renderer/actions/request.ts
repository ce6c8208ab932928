/** Validates and sends the put, get or delete of the request form, and shows the response. */
import type { Failure } from '../../shared/api/contract'
import type { Id } from '../../shared/ring/ids'
import type { LookupView } from '../../shared/model/types'
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../../shared/ring/limits'
import { keyOf, keyText } from '../../shared/ring/key-text'
import { focusFirst, openAndFocus, returnFocus } from '../ui/focus'
import { bytes } from '../state/text/format'
import { sendRequest } from '../state/queries/session'
import { readOnlyReason, windowStore } from '../state/window/lab'
import { originFor } from '../state/model/origin'
import { idOfKey } from '../state/model/route'
import { failureMessage, requestOrToast } from './lab'
import { choiceFor, labelChoice, type Meaning } from './label-choice'
import { showRequest } from './route-drawing'
import { slowDown } from './slow-down'
import { labelIn } from '../state/queries/typed-label'
import { hidePath } from '../state/stage/scene'
import { subscribeTraffic } from '../state/queries/traffic'
import { openSheet, selectNode } from './window'
import type { RequestForm, RequestOp, ShownRequest } from '../state/window/window-state'

/** Changes fields of the form. */
export const editRequest = (change: Partial<RequestForm>): void =>
  windowStore.update((state) => ({ ...state, request: { ...state.request, ...change } }))

const settle = (outcome: ShownRequest) => windowStore.update((state) => ({ ...state, outcome }))

const refuse = (message: string, isInDoubt = false): void =>
  settle({
    state: 'failed',
    message,
    isInDoubt,
    afterSeq: windowStore.get().live.events.at(-1)?.seq ?? 0
  })

/** The form's validation error, or null. */
export function requestProblem(form: RequestForm): string | null {
  if (keyOf(form.key) === '') return 'Key is empty.'
  const size = new TextEncoder().encode(keyOf(form.key)).length
  if (size > MAX_KEY_BYTES) return `Key is over ${bytes(MAX_KEY_BYTES)}: ${bytes(size)}`
  if (form.op !== 'put') return null
  return valueProblem(form) ?? ttlProblem(form.ttl)
}

function valueProblem(form: RequestForm): string | null {
  if (form.encoding === 'file' && form.file === null) return 'No file is chosen.'
  if (form.encoding === 'base64' && !isBase64(form.value)) return 'Value is not base64.'
  const size = valueSize(form)
  return size > MAX_VALUE_BYTES ? `Value is over ${bytes(MAX_VALUE_BYTES)}: ${bytes(size)}` : null
}

function ttlProblem(ttl: string): string | null {
  if (ttl.trim() === '') return null
  const value = Number(ttl)
  return Number.isFinite(value) && value > 0 ? null : `TTL is not a number of seconds above 0: ${ttl}`
}

const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/
export const isBase64 = (text: string): boolean => BASE64.test(text.replace(/\s/g, ''))

function valueSize(form: RequestForm): number {
  if (form.encoding === 'file') return form.file?.size ?? 0
  if (form.encoding === 'text') return new TextEncoder().encode(form.value).length
  return Math.floor((form.value.replace(/[\s=]/g, '').length * 3) / 4)
}

function valueOf(form: RequestForm): { encoding: 'utf8' | 'base64'; data: string } {
  if (form.encoding === 'file') return { encoding: 'base64', data: form.file?.base64 ?? '' }
  if (form.encoding === 'text') return { encoding: 'utf8', data: form.value }
  return { encoding: 'base64', data: form.value.replace(/\s/g, '') }
}

let lastRequest = 0

/** Sends the form's request and shows its route. If the key is a label of the ring, first asks what it means. */
export async function runRequest(): Promise<void> {
  const state = windowStore.get()
  const blocked = readOnlyReason(state)
  const problem = blocked ?? requestProblem(state.request)
  if (state.request.key === '' && requestForm.current !== null) focusFirst(requestForm.current, KEY_FIELD)
  if (problem !== null) return refuse(problem)
  const number = ++lastRequest
  leaveRequest()
  if (labelIn(state.request.key, state.live.settings.bits) !== null) {
    const choice = await choiceFor(state.request)
    if (number !== lastRequest) return
    if (choice !== null) return labelChoice.update(() => choice)
  }
  settle({ state: 'running', startedAtMs: performance.now() })
  const unsubscribe = showFailure(state.request, () => number === lastRequest)
  if (state.preferences.slowMotion === 'always') await slowDown()
  const answer = await send(state.request)
  if (answer.ok) unsubscribe()
  if (number !== lastRequest) return
  if (!answer.ok) {
    // The previous request's path must not appear to belong to this one.
    if (windowStore.get().shownLookup === state.shownLookup) hidePath()
    return refuse(answer.message, answer.isInDoubt)
  }
  settle({ state: 'done', lookup: answer.lookup, value: answer.value })
  showRequest(answer.lookup)
}

/** Continues a request with the meaning that the user chose for its label. */
export async function runMeaning(meaning: Meaning): Promise<void> {
  if (meaning.kind === 'key') {
    editRequest({ key: meaning.text })
    return runRequest()
  }
  if (meaning.kind === 'node') return selectNode(meaning.id)
  await lookUpId(meaning.id)
}

/** Finds the owner of an id and shows the route, from the form's node or else the selected one. */
export async function lookUpId(id: Id): Promise<void> {
  const { request, selection, live } = windowStore.get()
  const isRunning = selection?.kind === 'node' && live.byId.get(selection.id)?.state === 'running'
  const from = request.from ?? (isRunning ? selection.id : anyNode(id, 'lookup'))
  const lookup = await requestOrToast('key.lookup', from === null ? { id } : { id, from })
  if (lookup !== null) showRequest(lookup)
}

/** The origin for "any node". In a partition the side decides the answer, so the lab draws one at random. */
function anyNode(target: Id, op: LookupView['op']): Id | null {
  const { live } = windowStore.get()
  return live.health.sides === undefined ? originFor(live, target, op) : null
}

let unsubscribeLast = (): void => undefined

/** Shows how far a failed request got. Its route comes as an event, before or after the response. */
function showFailure({ op, key }: RequestForm, isLatest: () => boolean): () => void {
  unsubscribeLast()
  unsubscribeLast = subscribeTraffic(({ events }) => {
    const failed = events.find(
      (event) =>
        event.type === 'lookup' && !event.lookup.ok && event.lookup.op === op && event.lookup.key === keyOf(key)
    )
    if (failed?.type !== 'lookup') return
    unsubscribeLast()
    if (isLatest()) showRequest(failed.lookup)
  })
  return unsubscribeLast
}

/** Stops waiting for the pending request, which may still take effect. */
export function abandonRequest(): void {
  lastRequest++
  refuse('No longer waiting; the request may still take effect.')
}

type Sent =
  | { ok: true; lookup: LookupView; value: { encoding: 'utf8' | 'base64'; data: string } | null }
  | { ok: false; message: string; isInDoubt: boolean }

async function send(form: RequestForm): Promise<Sent> {
  const { writes, reads } = form.consistency ?? {}
  const key = keyOf(form.key)
  const from = form.from ?? anyNode(idOfKey(key, windowStore.get().live.settings.bits), form.op)
  const where = from === null ? { key } : { key, from }
  if (form.op === 'get') {
    const answer = await sendRequest('key.get', { ...where, consistency: reads })
    if (!answer.ok) return failed(answer.error)
    const { value, ...lookup } = answer.value
    return { ok: true, lookup, value }
  }
  const ttl = form.ttl.trim() === '' ? {} : { ttlSeconds: Number(form.ttl) }
  const answer =
    form.op === 'put'
      ? await sendRequest('key.put', { ...where, value: valueOf(form), ...ttl, consistency: writes })
      : await sendRequest('key.delete', { ...where, consistency: writes })
  return answer.ok ? { ok: true, lookup: answer.value, value: null } : failed(answer.error)
}

const failed = (error: Failure): Sent => ({
  ok: false,
  message: failureMessage(error),
  isInDoubt: error.code === 'in-doubt'
})

/** Looks a key up again, from the same node. */
export async function repeatLookup(lookup: LookupView): Promise<string | null> {
  const answer =
    lookup.key === null
      ? await sendRequest('key.lookup', { from: lookup.origin, id: lookup.target })
      : await sendRequest('key.lookup', { from: lookup.origin, key: lookup.key })
  if (!answer.ok) return failureMessage(answer.error)
  showRequest(answer.value)
  return null
}

/** The form's element, while it is mounted. */
export const requestForm: { current: HTMLFormElement | null } = { current: null }

const KEY_FIELD = '#request-key'

/** The control that had the focus when a command opened the form. */
let opener: Element | null = null

/** Sets the form's operation and focuses the key field. */
export function beginRequest(op: RequestOp, key?: string): void {
  opener = document.activeElement
  const open = (): void =>
    windowStore.update((state) => ({
      ...state,
      request: { ...state.request, op, key: key === undefined ? state.request.key : keyText(key) },
      // A get needs only a key.
      sheet: op === 'get' ? null : 'request'
    }))
  openAndFocus(open, KEY_FIELD)
}

/** Opens the form's options, and focuses the field that the user needs next. */
export function openRequestOptions(): void {
  const next = windowStore.get().request.key === '' ? [] : ['input#request-value', '.request-details [role=combobox]']
  openAndFocus(() => openSheet('request'), ...next, KEY_FIELD)
}

/** Closes the form's options and gives the focus back, so that shortcuts work again. */
export function leaveRequest(): void {
  if (requestForm.current !== null) returnFocus(requestForm.current, opener)
  opener = null
  if (windowStore.get().sheet === 'request') openSheet(null)
}
