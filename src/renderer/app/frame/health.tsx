import * as Ariakit from '@ariakit/react'
import { useEffect, useState } from 'react'
import { HealthGlyph } from '../../widgets/glyphs/health-glyph'
import { isPast, useLab, useWindow } from '../../state/window/lab'
import { useMedia } from '../../state/window/use-media'
import { seconds } from '../../state/text/format'
import { splitSummary } from '../../state/text/summary'
import { InvariantsAnchor } from './invariants'
import { AcknowledgeButton } from './losses'
import { ClearFaultsButton } from './clear-faults'

/** Only this wide a window fits the whole summary beside Acknowledge and Undo. */
const VERY_WIDE = '(min-width: 1760px)'

/** The ring's health summary. A click opens the list of predicates. */
export function Health({ isNarrow }: { isNarrow: boolean }) {
  const health = useLab((lab) => lab.health)
  const hasTwoButtons = useLab((lab) => lab.health.level === 'lost' && lab.faults.length > 0)
  const isCrowded = !useMedia(VERY_WIDE) && hasTwoButtons
  const short = isNarrow || isCrowded
  const connection = useWindow((state) => state.connection.state)
  const past = useWindow(isPast)
  const isPaused = useLab((lab) => lab.clock.paused && lab.health.live > 0)
  const isLoaded = useWindow((state) => state.live.loaded)
  if (!past && (connection === 'connecting' || (connection !== 'silent' && !isLoaded)))
    return (
      <p className="health" data-testid="health">
        <HealthGlyph level="none" />
        <span className="cut soft">{connection === 'closed' ? 'Not connected' : 'Connecting to the lab'}</span>
      </p>
    )
  if (!past && connection === 'silent') return <Silent />
  if (!past && connection === 'closed')
    return (
      <p className="health" data-testid="health" data-level="none">
        <HealthGlyph level="none" />
        <span className="cut soft">{`Last known: ${short ? health.short : health.sentence}`}</span>
      </p>
    )
  const { lead, rest } = summaryParts(short ? health.short : health.sentence, isPaused)
  const title =
    health.unserved ??
    (health.broken.length === 0 ? health.sentence : `${health.sentence} Broken now: ${health.broken.join(', ')}`)
  const needsAction = (health.unserved ?? health.ownerless ?? health.lostOnDisk) !== undefined
  const level = needsAction && health.level === 'ideal' ? 'healing' : health.level
  return (
    <div className="health" data-crowded={isCrowded || undefined}>
      <InvariantsAnchor>
        <Ariakit.PopoverDisclosure
          className="health-button"
          data-testid="health"
          data-level={health.level}
          data-live={health.live}
          data-sides={health.sides?.length}
          title={title}
          aria-keyshortcuts="I"
        >
          <HealthGlyph level={health.sides === undefined ? level : 'split'} />
          <span className="cut">
            {health.level === 'none' ? (
              <span className="soft">{lead + rest}</span>
            ) : (
              <span className="lead">{lead}</span>
            )}
            {health.level === 'none' ? null : rest}
          </span>
        </Ariakit.PopoverDisclosure>
      </InvariantsAnchor>
      <AcknowledgeButton />
      <ClearFaultsButton />
    </div>
  )
}

/** "Paused" comes first, because nothing heals while maintenance is paused. */
const summaryParts = (summary: string, isPaused: boolean) =>
  isPaused ? { lead: 'Paused', rest: ` · ${summary}` } : splitSummary(summary)

/** The connection is open but the lab's process is not responding, so everything displayed is stale. */
function Silent() {
  const since = useWindow(({ connection }) => (connection.state === 'silent' ? connection.since : 0))
  const [now, setNow] = useState(Date.now)
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000)
    return () => clearInterval(timer)
  }, [])
  return (
    <p className="health" data-testid="health" data-level="none" role="alert">
      <HealthGlyph level="lost" />
      <span className="cut">
        <b>The lab is not responding</b>
        {` · for ${seconds(Math.max(0, now - since))}; showing the last known state`}
      </span>
    </p>
  )
}
