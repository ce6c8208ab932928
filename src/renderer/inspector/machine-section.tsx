import { plural, count } from '../../shared/util/words'
import { chooseMachine } from '../actions/multi-select'
import { useLab } from '../state/lab'
import { type Machine, machinesOf, machineTitle, withVirtualNodes } from '../state/machines'

/** Numbers of places that are compared. */
const COMPARED = [1, 4, 16, 64]

/** Keys of each machine beside the fair share, and what more or fewer places would do. */
export function MachineSection({ name }: { name: string }) {
  const nodes = useLab((lab) => lab.nodes)
  const density = useLab((lab) => lab.density)
  const machines = machinesOf(nodes)
  const own = machines.find((one) => one.name === name)
  const most = Math.max(1, ...machines.flatMap(({ keys, fair }) => [keys, fair]))
  const places = own?.virtualNodes.length ?? 1
  const compared = [...new Set([...COMPARED, places])].sort((a, b) => a - b)
  return (
    <section className="section machines" aria-label="Machines">
      <h3>
        Keys per machine
        <span className="hint">{`fair share ${count(Math.round(own?.fair ?? 0))}`}</span>
      </h3>
      <ul>
        {machines.map((machine) => (
          <Row key={machine.name} machine={machine} most={most} isOwn={machine.name === name} />
        ))}
      </ul>
      <table>
        <thead>
          <tr>
            <th scope="col">Places per machine</th>
            <th scope="col">least</th>
            <th scope="col">most keys</th>
          </tr>
        </thead>
        <tbody>
          {compared.map((one) => {
            const { least, most: fullest } = withVirtualNodes(density, machines.length, one)
            return (
              <tr key={one} className={one === places ? 'strong' : 'soft'}>
                <th scope="row">{plural(one, 'place')}</th>
                <td className="num">{count(least)}</td>
                <td className="num">{count(fullest)}</td>
              </tr>
            )
          })}
        </tbody>
      </table>
      <p className="hint">
        An example for each number, with the keys of now. More places spread them more evenly, and give each machine
        more neighbours to look after.
      </p>
    </section>
  )
}

function Row({ machine, most, isOwn }: { machine: Machine; most: number; isOwn: boolean }) {
  const { name, virtualNodes: places, keys, fair } = machine
  const width = (part: number): string => `${(100 * part) / most}%`
  return (
    <li>
      <button
        type="button"
        className="link machine-row"
        aria-current={isOwn}
        title={`${plural(places.length, 'place')}, fair share ${count(Math.round(fair))}`}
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
