/** Pseudocode of the lab's protocol, as src/main/chord implements it. At most 8 lines of 39 characters each. */
import type { Id } from '../ring/ids'
import type { Code } from './types'

/** A `#name` at the end of a line is its label, by which a step marks it. */
export const PSEUDOCODE = {
  join: `join(contact):
  look up my id: it is in (p, s] #find
  list = p.neighbours().successors #copy
  if I am not between p and list[0]:
    start over
  successors = list #copy
  pred = p #copy`,
  stabilize: `stabilize():
  s = successors[0]
  if s is down: drop s, start over #drop
  p, list = s.neighbours() #query
  successors = [s, ...list] #list
  if p is between me and s: #adopt
    successors = [p, ...p's list] #adopt
  notify it, unless I am its pred`,
  announce: `when my predecessor changes: #announce
  send my pointers to the old one #announce
on changed(pointers):
  stabilize now, without asking`,
  notify: `on notify(sender):
  if sender is between pred and me #closer
     or pred is down: #down
    pred = sender #closer #down`,
  handOff: `when pred changes from old to new:
  copy the keys in (old, new] to new #copy
  keep serving them meanwhile #copy
  agree on the next holders #switch
  redirect requests for them to new #switch`,
  catchUp: `when my successor list changes:
  send it to pred, which stabilizes #list
fix_fingers():
  for each i:
    finger[i] = owner of (me + 2^i) #fingers`,
  periodicCatchUp: `in every round:
  successors = [s, ...s's list] #list
fix_fingers():
  for each i:
    finger[i] = owner of (me + 2^i) #fingers`,
  detect: `when a link to n breaks or times out:
  probe n #probe
  if n refuses the connection: #refused
    n is dead #refused
  if n stays silent: #silent
    n is down, but it may return #silent`,
  takeOver: `when the owner of a range is down:
  if I am its first live replica: #replica
    agree on the next holders #replica
    serve the range #replica
  if every holder is proven dead: #empty
    the next node serves it, empty #empty
  otherwise wait #wait`,
  replicate: `while my range has too few replicas:
  n = my nearest successor without one #copy
  copy the range to n #copy
  agree on holders that include n`,
  leave: `leave():
  ask other owners to replace me #retire
  copy my keys to the next holders #copy
  agree on holders without me #switch
  send leaving to the nodes I know #announce
  stop`,
  route: `route(id):
  if id is in (pred, me]: return me #self
  if id is in (me, successor]: #owner
    return successor #owner
  n = my closest known node before id #closer
  return "ask n" #closer`,
  lookup: `lookup(id):
  n = me #start
  reply = n.route(id) #route
  if it is "ask m": n = m, and repeat
  if n fails: try the next best node #retry
  if no node is left: fail #fail
  return the owner that n names #reply`,
  request: `request(key):
  id = hash(key) #hash
  owner = from my own pointers, #known
    or else by calling route(id) #route
  reply = send the request to owner #send
  if it redirects or fails: try again #retry
  if no attempt succeeds: fail #fail
  return reply #reply`,
  write: `on write(key, value):
  if I do not serve key: redirect
  store it with a new version #store
  send it to the other holders #replicate
  wait until enough of them have it #replicate
  acknowledge #store`,
  read: `on read(key):
  if I do not serve key: redirect
  check with my replicas #confirm
    that I still own it #confirm
  return my record #reply`,
  readReplica: `on read(key), by count of copies:
  if I am no holder of key: redirect
  fetch it from enough other holders #fetch
  return the newest version #reply`,
  agree: `to change the holders:
  get promises from a majority
  have them accept the next set
  announce them to the holders #install`,
  quorum: `on write(key, value):
  send it to the key's holders
  if enough of them answer: #count
    acknowledge
  else: fail`,
  merge: `every few rounds:
  probe the nodes that I gave up on #probe
  if one answers but my ring lacks it:
    s = owner of my id in its ring #find
    adopt s if it is closer #adopt
    notify s`,
  reconcile: `before a node becomes a holder:
  compare hash trees with it #compare
  copy the records that differ #copy
  keep the newer version of each #copy`,
  election: `when the leader is silent too long: #timeout
  ask for pre-votes #pre-vote
  if a majority would vote for me:
    term += 1, vote for myself #request
    send RequestVote to all #request
  if a majority votes for me: #leader
    become the leader #leader`,
  append: `on a command, as the leader:
  append it to my log #append
  send AppendEntries to all #send
  if a majority stores it, and #commit
     it is from my term: #commit
    advance the commit index #commit
    apply it, and reply`,
  follow: `on AppendEntries(previous, entries):
  if my log lacks previous: refuse
  if an entry conflicts with mine: #conflict
    discard mine and all after it #conflict
  store the entries #store`
} as const

/** A routine as `actor` ran it, with the lines marked that carry one of `labels`. */
export function code(
  routine: keyof typeof PSEUDOCODE,
  actor: Id | null,
  labels: readonly string[],
  note?: string
): Code {
  const rows = PSEUDOCODE[routine].split('\n').map((line) => line.split(' #'))
  const marked = rows.flatMap(([, ...own], index) => (own.some((label) => labels.includes(label)) ? [index] : []))
  return { actor, lines: rows.map(([line = '']) => line), marked, ...(note === undefined ? {} : { note }) }
}
