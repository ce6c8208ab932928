import * as Ariakit from '@ariakit/react'
import { useEffect, useState } from 'react'
import { HealthGlyph } from '../glyphs/health-glyph'
import { isPast, useLab, useWindow } from '../state/lab'
import { seconds } from '../text/format'
import { splitSummary } from '../text/sentence'
import { InvariantsAnchor } from './invariants'
import { AcknowledgeButton } from './losses'
import { TakeBackButton } from './clear-faults'

/** The ring's condition in a sentence, from which the predicates open. */
export function Health({ short }: { short: boolean }) {
  const health = useLab((lab) => lab.health)
  const door = useWindow((state) => state.connection.state)
  const past = useWindow(isPast)
  const isPaused = useLab((lab) => lab.clock.paused && lab.health.live > 0)
  if (!past && door === 'connecting')
    return (
      <p className="health" data-testid="health">
        <HealthGlyph level="none" />
        <span className="soft">Connecting to the lab</span>
      </p>
    )
  if (!past && door === 'silent') return <Silent />
  if (!past && door === 'closed')
    return (
      <p className="health" data-testid="health" data-level="none">
        <HealthGlyph level="none" />
        <span className="cut soft">{`Last known: ${short ? health.short : health.sentence}`}</span>
      </p>
    )
  const { lead, rest } = saidOf(short ? health.short : health.sentence, isPaused)
  const title =
    health.broken.length === 0 ? health.sentence : `${health.sentence} Broken now: ${health.broken.join(', ')}`
  return (
    <div className="health">
      <InvariantsAnchor>
        <Ariakit.PopoverDisclosure
          className="health-button"
          data-testid="health"
          data-level={health.level}
          title={title}
          aria-keyshortcuts="I"
        >
          <HealthGlyph level={health.sides === undefined ? health.level : 'split'} />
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
      <TakeBackButton />
    </div>
  )
}

/** While maintenance stands still nothing heals: that comes first. */
const saidOf = (sentence: string, isPaused: boolean) =>
  isPaused ? { lead: 'Paused', rest: ` · ${sentence}` } : splitSummary(sentence)

/** The way to the lab is there, and its process does not answer: all that the window shows is from before. */
function Silent() {
  const since = useWindow(({ connection: door }) => (door.state === 'silent' ? door.since : 0))
  const [now, setNow] = useState(Date.now)
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000)
    return () => clearInterval(timer)
  }, [])
  return (
    <p className="health" data-testid="health" data-level="none" role="alert">
      <HealthGlyph level="lost" />
      <span className="cut">
        <b>The lab does not answer</b>
        {` · for ${seconds(Math.max(0, now - since))}; the ring is as it was last`}
      </span>
    </p>
  )
}
