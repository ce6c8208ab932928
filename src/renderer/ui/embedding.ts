/** The lab inside another page's frame, whose sandbox may forbid forms and downloads. */

/** Whether the page is shown in a frame. */
export const isFramed = (): boolean => globalThis.top !== globalThis.self

/**
 * A sandbox without `allow-forms` suppresses the `submit` event. The lab's forms only run their handlers and never
 * navigate, so this dispatches the event itself.
 */
export function submitFormsByScript(): void {
  const submit = (cause: Event, form: HTMLFormElement | null): void => {
    if (form === null || cause.defaultPrevented) return
    cause.preventDefault()
    form.dispatchEvent(new SubmitEvent('submit', { bubbles: true, cancelable: true }))
  }
  addEventListener('click', (event) => {
    const button = event.target instanceof Element ? event.target.closest('button') : null
    if (button?.type === 'submit') submit(event, button.form)
  })
  addEventListener('keydown', (event) => {
    if (event.key !== 'Enter' || !(event.target instanceof HTMLInputElement)) return
    const { form } = event.target
    if (form?.querySelector('button[type=submit]:disabled') === null) submit(event, form)
  })
}
