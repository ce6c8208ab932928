/** The Build Chord panel: the levels and their verdicts, or, in the HTML file without Python, how to start. */
import { Check, Ellipsis, X } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { starterOf } from '../../../shared/programs/starters'
import type { Responses } from '../../../shared/api/contract'
import type { LevelResult } from '../../../shared/programs/level-result'
import { plural, seconds } from '../../../shared/util/words'
import { showAtLeft } from '../../actions/window'
import { CopyButton } from '../../ui/copy-button'
import { PanelHead } from '../../ui/panel-head'
import { useWindow } from '../../state/window/lab'
import { useStore } from '../../ui/store'
import { openFailedRun } from './failed-run'
import { Finished } from './finished'
import { HintRow } from './hint'
import {
  allLevels,
  chooseLevel,
  type Level,
  type Levels,
  levelsStore,
  requiredLevels,
  restartRing,
  runLevel,
  runLevels,
  shownLevel
} from './levels'
import { WithCode } from '../../ui/with-code'
import { usePlayer } from '../../actions/player'
import './programs.css'

type List = Responses['level.list']

/** The build writes this file beside torus-lab.html. */
const EDITOR_FILE = 'torus-lab-python.html'

export function BuildPanel() {
  const runsProgram = useWindow((state) => state.live.settings.program === true)
  const levels = useStore(levelsStore, (all) => all)
  return (
    <>
      <PanelHead title="Build Chord" what="Build Chord" onClose={() => showAtLeft('')} />
      {!runsProgram ? <HowToStart /> : levels.list === null ? null : <Program list={levels.list} levels={levels} />}
    </>
  )
}

function HowToStart() {
  return (
    <div className="build-panel scroll">
      <section aria-label="How to start">
        <p>
          Write a Chord node of about 100 lines, in any language. The lab runs a ring of it, checks it level by level,
          and shows the first step that went wrong.
        </p>
        <h3>In Python, with nothing to install</h3>
        <p>
          Open{' '}
          <a href={EDITOR_FILE} target="_blank" rel="noreferrer">
            {EDITOR_FILE}
          </a>
          , which comes with this file. It has an editor and the tutorial.
        </p>
        <h3>In any language, with Torus Lab installed</h3>
        <CommandLine text="torus-lab starter python my-chord" />
        <CommandLine text="cd my-chord" />
        <CommandLine
          text={`torus-lab --program "${starterOf('python', navigator.userAgent.includes('Windows')).command}"`}
        />
        <p className="soft">
          <WithCode text="There are also starters for `javascript` and `go`." />
        </p>
      </section>
    </div>
  )
}

const CommandLine = ({ text }: { text: string }) => (
  <div className="program-command">
    <pre className="program-text">{text}</pre>
    <CopyButton text={text} what={text} />
  </div>
)

function Program({ list, levels }: { list: List; levels: Levels }) {
  const { saved } = list
  return (
    <>
      <div className="build-panel scroll">
        <div className="build-about">
          <code className="cut" title={list.program ?? ''}>
            {list.program}
          </code>
          {saved === null ? null : (
            <p className="hint cut">{`${saved.file} saved at ${new Date(saved.at).toLocaleTimeString('en-GB')}`}</p>
          )}
          <Progress levels={levels} />
        </div>
        <LevelList levels={levels} />
        <ShownVerdict levels={levels} />
        <Finished levels={levels}>
          <p>The assignment is done.</p>
        </Finished>
      </div>
      <Foot savedAt={saved?.at ?? 0} />
    </>
  )
}

/** How many of the required levels have passed. */
export function Progress({ levels, suffix = '' }: { levels: Levels; suffix?: string }) {
  const { list, results, running } = levels
  if (list === null) return null
  const required = requiredLevels(levels)
  const passed = required.filter(({ level }) => results.get(level)?.outcome === 'passed').length
  return (
    <p className={passed === required.length ? 'tone-ok' : 'hint'} role="status">
      {`${passed} of ${plural(required.length, 'level')} passed${running === null ? suffix : ` · playing level ${running}…`}`}
    </p>
  )
}

export function LevelList({ levels }: { levels: Levels }) {
  const shown = shownLevel(levels)
  return (
    <ol className="step-list level-list" aria-label="Levels">
      {allLevels(levels).map((level) => (
        <LevelRow key={level.level} level={level} levels={levels} isShown={level === shown} />
      ))}
    </ol>
  )
}

export function ShownVerdict({ levels, onRun = runLevel }: { levels: Levels; onRun?: typeof runLevel }) {
  const { results, running, error } = levels
  const shown = shownLevel(levels)
  return (
    <>
      {error === null ? null : (
        <p className="build-about tone-bad" role="alert">
          {error}
        </p>
      )}
      {shown === undefined ? null : (
        <Verdict level={shown} result={results.get(shown.level)} running={running} onRun={onRun} />
      )}
    </>
  )
}

function LevelRow({
  level: { level, name, bonus },
  levels,
  isShown
}: {
  level: Level
  levels: Levels
  isShown: boolean
}) {
  const outcome = levels.running === level ? 'playing' : levels.results.get(level)?.outcome
  const isOptional = levels.list?.optional.some((one) => one.level === level) === true
  const Icon = outcome === 'playing' ? Ellipsis : outcome === 'passed' ? Check : outcome === 'failed' ? X : null
  const label = `${bonus ? 'Bonus: ' : isOptional ? 'Optional: ' : ''}${name}`
  return (
    <li data-outcome={outcome}>
      <button type="button" title={label} aria-current={isShown || undefined} onClick={() => chooseLevel(level)}>
        <span className="number">{level}</span>
        <span className="cut">{label}</span>
        <span className="outcome">
          {Icon === null ? null : <Icon size={14} strokeWidth={2.25} aria-hidden="true" />}
          <span className="unseen">{outcome ?? 'not played'}</span>
        </span>
      </button>
    </li>
  )
}

function Verdict(props: {
  level: Level
  result: LevelResult | undefined
  running: number | null
  onRun: typeof runLevel
}) {
  const { level, name, bonus, about } = props.level
  const result = props.running === level ? undefined : props.result
  const failure = result?.failure ?? null
  // The player's panel then has the text and the hint.
  const isShown = usePlayer()?.level?.failure?.text === failure?.text
  const box = useRef<HTMLElement>(null)
  // In a short window, Show me would be below the fold.
  useEffect(() => {
    if (failure !== null) box.current?.scrollIntoView({ block: 'nearest' })
  }, [failure])
  return (
    <section ref={box} aria-label={`Level ${level}`}>
      <h3 className={result === undefined ? undefined : failure === null ? 'tone-ok' : 'tone-bad'}>
        {result === undefined ? `Level ${level}` : `Level ${level} ${result.outcome}`}
        <span className="hint level-name">{` · ${name}${bonus ? ' (bonus)' : ''}`}</span>
        {result === undefined ? null : (
          <span className="hint">{` · seed ${result.seed} · ${seconds(result.tookMs)}`}</span>
        )}
      </h3>
      {failure === null || isShown ? null : (
        <>
          <p>
            <WithCode text={failure.text} />
          </p>
          <HintRow hint={failure.hint}>
            <button type="button" className="button primary" onClick={() => void openFailedRun(level)}>
              Show me
            </button>
          </HintRow>
        </>
      )}
      <p className="soft">
        <WithCode text={about} />
      </p>
      {result !== undefined ? null : (
        <div className="program-buttons">
          <button
            type="button"
            className="button"
            disabled={props.running !== null}
            onClick={() => void props.onRun(level)}
          >
            Run this level
          </button>
        </div>
      )}
    </section>
  )
}

function Foot({ savedAt }: { savedAt: number }) {
  const isStale = useWindow(({ live }) => live.nodes.some(({ startedAtMs }) => live.startedAt + startedAtMs < savedAt))
  const [isRestarting, setRestarting] = useState(false)
  const restart = (): void => {
    if (isRestarting) return
    setRestarting(true)
    void restartRing().finally(() => setRestarting(false))
  }
  return (
    <footer className="panel-foot build-foot">
      {isStale ? <p className="tone-warn">The live ring still runs the code from before you saved.</p> : null}
      <button type="button" className="button" onClick={() => void runLevels()}>
        Run again
      </button>
      <button
        type="button"
        className="button"
        title="Replaces the live ring and its keys with new nodes that run the saved code"
        aria-disabled={isRestarting}
        onClick={restart}
      >
        {isRestarting ? 'Restarting…' : 'Restart the ring'}
      </button>
    </footer>
  )
}
