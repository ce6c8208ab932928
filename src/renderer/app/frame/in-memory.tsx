import { NODE_LIMIT } from '../../ui/runtime'
import { Tip } from '../../ui/term'
import './in-memory.css'

const ABOUT = `The nodes run in this browser tab, and their addresses are made up. They run the same protocol as in the desktop app, where each is a gRPC server with its own port and can have a process and a disk. At most ${NODE_LIMIT} nodes; closing the tab ends the ring.`

/** Tells the user of the web page that its nodes have no sockets. */
export function InMemoryNote() {
  return (
    <Tip text={ABOUT} className="term hint in-memory">
      Network in memory
    </Tip>
  )
}
