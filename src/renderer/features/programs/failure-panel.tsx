/** The side panel of a failed level: the verdict, and what a node received, sent and printed in the displayed step. */
import type { LevelFailure, LevelResult, ProgramStep } from '../../../shared/programs/level-result'
import { count } from '../../../shared/util/words'
import { showTrace } from '../../actions/window'
import { indexOf, type Player } from '../../actions/player'
import { StepList } from '../walkthrough/walkthrough-panel'
import { endpointName, stepsOf } from './failure-steps'
import { HintRow } from './hint'
import { Stderr } from '../../widgets/program-output'
import { spacedJson, stateRows } from './step-text'
import { WithCode } from '../../ui/with-code'

export function FailurePanel({ player, result }: { player: Player; result: LevelResult }) {
  const { failure, seed, steps } = result
  if (failure === null) return null
  const step = stepsOf(failure)[indexOf(player)]
  const isCulprit = step === failure.step && step.node === failure.nodes[0]
  return (
    <div className="walkthrough-panel failure-panel scroll">
      <header>
        <h2>{player.walkthrough.title}</h2>
        <p className="hint">{`Seed ${seed}${step === undefined ? '' : ` · message ${count(step.number)} of ${count(steps)}`}`}</p>
        <p>
          <WithCode text={failure.text} />
        </p>
        <HintRow hint={failure.hint}>
          {failure.step === null ? null : (
            <button type="button" className="button" onClick={() => showTrace(failure.step?.trace ?? 0)}>
              Show its calls
            </button>
          )}
        </HintRow>
      </header>
      {step === undefined ? null : <StepDetails step={step} pointer={isCulprit ? failure.pointer : undefined} />}
      {player.walkthrough.steps.length > 1 ? <StepList player={player} /> : null}
    </div>
  )
}

function StepDetails({ step, pointer }: { step: ProgramStep; pointer: LevelFailure['pointer'] }) {
  const { node, received, sent, stderr } = step
  return (
    <section aria-label="The step">
      <h3>{`What ${node} received from ${endpointName(received.src)}`}</h3>
      <pre className="program-text">{spacedJson(received.body)}</pre>
      <table className="program-state">
        <caption>Its state</caption>
        <thead>
          <tr>
            <td />
            <th scope="col">before</th>
            <th scope="col">after</th>
          </tr>
        </thead>
        <tbody>
          {stateRows(step, pointer).map(({ name, before, after, expected }) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td>{before}</td>
              <td
                className={
                  expected !== undefined || after === null ? 'tone-bad' : after === before ? undefined : 'tone-accent'
                }
              >
                {after ?? 'no reply'}
                {expected === undefined ? null : <div className="tone-ok">correct: {expected}</div>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      <h3>{sent.length === 0 ? 'It sent nothing' : 'What it sent'}</h3>
      {sent.map(({ dest, body }, index) => (
        <pre key={index} className="program-text">
          <span className="hint">{`to ${endpointName(dest)} `}</span>
          {spacedJson(body)}
        </pre>
      ))}
      <Stderr text={stderr} />
    </section>
  )
}
