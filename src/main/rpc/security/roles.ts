/** Which roles may call which methods on a node's port, in a ring that requires credentials. */

/** A caller's role: a member, a program that reads and writes, a read-only observer, or the operator. */
export const ROLES = ['peer', 'client', 'observer', 'admin'] as const
export type Role = (typeof ROLES)[number]

const allRoles: ReadonlySet<Role> = new Set(ROLES)
const members: ReadonlySet<Role> = new Set<Role>(['peer', 'admin'])
const users: ReadonlySet<Role> = new Set<Role>(['peer', 'client', 'admin'])
const admins: ReadonlySet<Role> = new Set<Role>(['admin'])

/** The roles allowed per service. Unlisted services are for admins only. */
const SERVICES: Readonly<Record<string, ReadonlySet<Role>>> = {
  'toruslab.Ring': members,
  'toruslab.Storage': members,
  'toruslab.Replicas': members,
  'toruslab.Services': members,
  'protogen.ChordService': members,
  // The observer service checks the role for each command.
  'toruslab.Observer': allRoles,
  'grpc.reflection.v1.ServerReflection': allRoles,
  'grpc.reflection.v1alpha.ServerReflection': allRoles
}

/** Methods that allow other roles than their service. */
const METHODS: Readonly<Record<string, ReadonlySet<Role>>> = {
  '/toruslab.Ring/Ping': allRoles,
  '/toruslab.Ring/Neighbours': allRoles,
  '/toruslab.Ring/Route': allRoles,
  '/toruslab.Ring/DeclareGone': admins,
  '/toruslab.Storage/Lookup': allRoles,
  '/toruslab.Storage/Put': users,
  '/toruslab.Storage/Get': users,
  '/toruslab.Storage/Delete': users,
  '/protogen.ChordService/Ping': allRoles,
  '/protogen.ChordService/GetNodeInfo': allRoles,
  '/protogen.ChordService/FindSuccessor': allRoles,
  '/protogen.ChordService/FindSuccessorWithPath': allRoles,
  '/protogen.ChordService/GetPredecessor': allRoles,
  '/protogen.ChordService/GetSuccessorList': allRoles,
  '/protogen.ChordService/GetFingerTable': allRoles,
  '/protogen.ChordService/LookupPath': allRoles,
  '/protogen.ChordService/Get': users,
  '/protogen.ChordService/Set': users,
  '/protogen.ChordService/Delete': users
}

/** The health service reveals only whether a node is serving, and process supervisors have no credentials. */
const OPEN_SERVICE = '/grpc.health.v1.Health/'

/** Whether a method needs no credentials. */
export function isOpen(path: string): boolean {
  return path.startsWith(OPEN_SERVICE)
}

/** Whether a caller of this role may call the method at `path` (`/package.Service/Method`). */
export function mayCall(role: Role, path: string): boolean {
  const service = path.slice(1, path.lastIndexOf('/'))
  return (METHODS[path] ?? SERVICES[service] ?? admins).has(role)
}
