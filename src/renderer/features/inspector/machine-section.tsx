import { plural, count } from '../../../shared/util/words'
import { chooseMachine } from '../../actions/multi-select'
import { useLab } from '../../state/window/lab'
import { type Machine, machinesOf, machineTitle, withVirtualNodes } from '../../state/model/machines'

/** The virtual node counts to compare. */
const COMPARED = [1, 4, 16, 64]

/** Each machine's keys against its fair share, and the effect of more or fewer virtual nodes. */
export function MachineSection({ name }: { name: string }) {
  const nodes = useLab((lab) => lab.nodes)
  const density = useLab((lab) => lab.density)
  const machines = machinesOf(nodes)
  const current = machines.find((one) => one.name === name)
  const most = Math.max(1, ...machines.flatMap(({ keys, fair }) => [keys, fair]))
  const virtualNodes = current?.virtualNodes.length ?? 1
  const compared = [...new Set([...COMPARED, virtualNodes])].sort((a, b) => a - b)
  return (
    <section className="section machines" aria-label="Machines">
      <h3>
        Keys per machine
        <span className="hint">{`fair share ${count(Math.round(current?.fair ?? 0))}`}</span>
      </h3>
      <ul>
        {machines.map((machine) => (
          <Row key={machine.name} machine={machine} most={most} isOwn={machine.name === name} />
        ))}
      </ul>
      <table>
        <thead>
          <tr>
            <th scope="col">Virtual nodes</th>
            <th scope="col">fewest</th>
            <th scope="col">most keys</th>
          </tr>
        </thead>
        <tbody>
          {compared.map((one) => {
            const { least, most: fullest } = withVirtualNodes(density, machines.length, one)
            return (
              <tr key={one} className={one === virtualNodes ? 'strong' : 'soft'}>
                <th scope="row">{`${count(one)} each`}</th>
                <td className="num">{count(least)}</td>
                <td className="num">{count(fullest)}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      <p className="hint">
        One example per row, using the current keys. More virtual nodes spread keys more evenly, but give each machine
        more neighbours to track.
      </p>
    </section>
  )
}

function Row({ machine, most, isOwn }: { machine: Machine; most: number; isOwn: boolean }) {
  const { name, virtualNodes, keys, fair } = machine
  const width = (part: number): string => `${(100 * part) / most}%`
  return (
    <li>
      <button
        type="button"
        className="link machine-row"
        aria-current={isOwn}
        title={`${plural(virtualNodes.length, 'virtual node')}, fair share ${count(Math.round(fair))}`}
        onClick={() => chooseMachine(name)}
      >
        <span className={isOwn ? 'strong' : 'soft'}>{machineTitle(name)}</span>
        <span className="machine-bar" aria-hidden="true">
          <span style={{ width: width(keys) }} />
          <i style={{ left: width(fair) }} />
        </span>
        <span className="num">{count(keys)}</span>
      </button>
    </li>
  )
}
