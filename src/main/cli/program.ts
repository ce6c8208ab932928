/** The commands of `torus-lab`. This module imports none of them, so the desktop app can list them at no cost. */
import type { Commands } from '../startup/options'

export const COMMANDS: Commands = {
  serve: {
    description: 'start the lab and open it in the browser',
    load: async () => (await import('./commands/serve')).serveCommand
  },
  node: {
    description: 'run one node in this process until it is stopped',
    load: async () => (await import('./node/node')).nodeCommand
  },
  ring: {
    description: 'run a ring of node processes until it is stopped',
    load: async () => (await import('./node/ring')).ringCommand
  },
  token: {
    description: 'create a token for a client of a ring',
    load: async () => (await import('./commands/token')).tokenCommand
  },
  cert: {
    description: "issue or revoke a certificate of a ring's certificate authority",
    load: async () => (await import('./commands/cert')).certCommand
  },
  put: { description: 'store a value under a key', load: async () => (await import('./commands/keys')).putCommand },
  get: {
    description: 'print the value of a key; exit code 1 if there is none',
    load: async () => (await import('./commands/keys')).getCommand
  },
  delete: { description: 'delete a key', load: async () => (await import('./commands/keys')).deleteCommand },
  lookup: {
    description: "print a key's owner and the route to it",
    load: async () => (await import('./commands/keys')).lookupCommand
  },
  import: {
    description: 'store the keys of a JSON or CSV file, after counting those that already exist',
    load: async () => (await import('./commands/import')).importCommand
  },
  order: {
    description: 'send a command to a service on a lab node, such as `time follow 12da`',
    load: async () => (await import('./commands/order')).orderCommand
  },
  group: {
    description: 'form and use a Raft group of lab nodes (docs/learn/raft.md)',
    load: async () => (await import('./commands/group')).groupCommand
  },
  status: {
    description: "list the ring's nodes; exit code 1 if the ring is unhealthy",
    load: async () => (await import('./commands/ring')).statusCommand
  },
  gone: {
    description: 'give up a lost data folder, so that a ring of processes restarts without it',
    load: async () => (await import('./commands/gone')).goneCommand
  },
  watch: {
    description: "print the ring's events until stopped",
    load: async () => (await import('./commands/ring')).watchCommand
  },
  snapshot: {
    description: 'export, check or compare snapshots of a ring',
    load: async () => (await import('./commands/snapshot')).snapshotCommand
  },
  'check-node': {
    description: 'check that a custom node follows the protocol; exit code 1 if not',
    load: async () => (await import('./verify/check-node')).checkNodeCommand
  },
  attach: {
    description: 'show a running ring in the browser, given one of its nodes',
    load: async () => (await import('./commands/attach')).attachCommand
  },
  sim: {
    description: 'run rings under faults, with simulated time and network',
    load: async () => (await import('./verify/sim')).simCommand
  },
  verify: {
    description: 'model-check the ring protocol exhaustively',
    load: async () => (await import('./verify/verify')).verifyCommand
  },
  torture: {
    description: 'kill, hang and cut off real nodes while clients read and write',
    load: async () => (await import('./verify/torture')).tortureCommand
  },
  machines: {
    description: "kill, cut off and restart a ring's hosts (network namespaces) while clients write",
    load: async () => (await import('./verify/machines')).machinesCommand
  },
  scenario: {
    description: 'run scenario files on real nodes or in the simulator',
    load: async () => (await import('./commands/scenario')).scenarioCommand
  },
  check: {
    description: 'run one scenario file and report whether its expectations were met',
    load: async () => (await import('./commands/scenario')).checkCommand
  },
  starter: {
    description: 'write the skeleton of your own Chord node, in Python, JavaScript or Go',
    load: async () => (await import('./commands/starter')).starterCommand
  },
  levels: {
    description: 'check your own Chord node, and explain its first wrong step',
    load: async () => (await import('./commands/levels')).levelsCommand
  },
  grade: {
    description: "play the levels on students' submissions, and write their grades",
    load: async () => (await import('./commands/grade')).gradeCommand
  },
  measure: {
    description: 'measure a scenario or your own Chord node, and write a table and plots',
    load: async () => (await import('./commands/measure')).measureCommand
  },
  paper: {
    description: 'reproduce the figures of the Chord papers',
    load: async () => (await import('./verify/paper')).paperCommand
  },
  completion: {
    description: 'print a shell completion script',
    load: async () => (await import('./commands/completion')).completionCommand(COMMANDS)
  }
}
