import { useEffect, useRef, useState } from 'react'
import { plural } from '../../../shared/util/words'
import { IS_IN_TAB } from '../../ui/runtime'
import { Kbd } from '../../ui/kbd'
import type { RingFrame } from '../../picture/geometry/frame'
import { useLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { shallowEqual } from '../../ui/store'
import { retryStart, startUsualRing, usualRing } from '../../actions/settings'
import { useIsProgram } from '../../state/window/offered'
import { isEnterFree } from '../../actions/commands/keys'

/** The welcome text inside the ring before the first node starts, or the reason why none did. */
export function EmptyStage({ frame }: { frame: RingFrame }) {
  const reason = useReadOnlyReason()
  const usual = useWindow(usualRing, shallowEqual)
  const failure = useLab((lab) => lab.health.unserved)
  const [starting, setStarting] = useState(false)
  const start = (): void => {
    setStarting(true)
    void (failure === undefined ? startUsualRing() : retryStart()).finally(() => setStarting(false))
  }
  const button = useRef<HTMLButtonElement>(null)
  // Enter starts the ring unless the user has put the focus elsewhere, so the button need not take it.
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const { key, target, ctrlKey, metaKey } = event
      if (key !== 'Enter' || !isEnterFree(target) || ctrlKey || metaKey || event.defaultPrevented) return
      event.preventDefault()
      button.current?.click()
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [])
  // A panel can move the ring away from the middle of the stage.
  const reach = Math.min(frame.middle - frame.from, frame.to - frame.middle)
  return (
    <div className="empty-stage" style={{ left: frame.middle - reach, width: 2 * reach }}>
      {failure === undefined ? (
        <Welcome />
      ) : (
        <>
          <h2>The ring did not start</h2>
          <p className="start-failure" role="alert">
            {failure}
          </p>
        </>
      )}
      <button
        ref={button}
        type="button"
        className="button primary large"
        onClick={start}
        disabled={reason !== null || starting}
      >
        {failure === undefined ? `${starting ? 'Starting' : 'Start'} ${plural(usual.nodes, 'node')}` : 'Try again'}
        <Kbd>Enter</Kbd>
      </button>
      {reason === null ? null : <p className="hint">{reason}</p>}
    </div>
  )
}

function Welcome() {
  const isProgram = useIsProgram()
  return (
    <>
      <h2>No nodes yet</h2>
      <p>
        A Chord ring spreads keys over many servers, with none in charge.
        <br />
        {isProgram
          ? 'Here, every node runs your program.'
          : IS_IN_TAB
            ? 'Here, the nodes run in this tab, on a network in memory.'
            : 'Here, every node is a real server with its own port.'}
        <br />
        Add keys, crash nodes, and watch the ring repair itself.
      </p>
    </>
  )
}
