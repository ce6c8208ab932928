/** Who may call what on a node's port, once its ring asks for credentials. */

/** What a caller is to a ring: a member, a program that reads and writes, one that only looks, or whoever runs it. */
export const ROLES = ['peer', 'client', 'observer', 'admin'] as const
export type Role = (typeof ROLES)[number]

const everybody: ReadonlySet<Role> = new Set(ROLES)
const members: ReadonlySet<Role> = new Set<Role>(['peer', 'admin'])
const users: ReadonlySet<Role> = new Set<Role>(['peer', 'client', 'admin'])
const admins: ReadonlySet<Role> = new Set<Role>(['admin'])

/** Whole services; what stands in no row is for admins alone. */
const SERVICES: Readonly<Record<string, ReadonlySet<Role>>> = {
  'toruslab.Ring': members,
  'toruslab.Storage': members,
  'toruslab.Replicas': members,
  'toruslab.Services': members,
  'protogen.ChordService': members,
  // What each of them may ask there is said by its commands.
  'toruslab.Observer': everybody,
  'grpc.reflection.v1.ServerReflection': everybody,
  'grpc.reflection.v1alpha.ServerReflection': everybody
}

/** Methods for more than their service is for. */
const METHODS: Readonly<Record<string, ReadonlySet<Role>>> = {
  '/toruslab.Ring/Ping': everybody,
  '/toruslab.Ring/Neighbours': everybody,
  '/toruslab.Ring/Route': everybody,
  '/toruslab.Storage/Lookup': everybody,
  '/toruslab.Storage/Put': users,
  '/toruslab.Storage/Get': users,
  '/toruslab.Storage/Delete': users,
  '/protogen.ChordService/Ping': everybody,
  '/protogen.ChordService/GetNodeInfo': everybody,
  '/protogen.ChordService/FindSuccessor': everybody,
  '/protogen.ChordService/FindSuccessorWithPath': everybody,
  '/protogen.ChordService/GetPredecessor': everybody,
  '/protogen.ChordService/GetSuccessorList': everybody,
  '/protogen.ChordService/GetFingerTable': everybody,
  '/protogen.ChordService/LookupPath': everybody,
  '/protogen.ChordService/Get': users,
  '/protogen.ChordService/Set': users,
  '/protogen.ChordService/Delete': users
}

/** Health says nothing but whether a node serves, and those who watch over processes have nothing to show. */
const OPEN_SERVICE = '/grpc.health.v1.Health/'

/** Whether a method answers callers without any credentials. */
export function isOpen(path: string): boolean {
  return path.startsWith(OPEN_SERVICE)
}

/** Whether a caller of this role may call the method at `path` (`/package.Service/Method`). */
export function mayCall(role: Role, path: string): boolean {
  const service = path.slice(1, path.lastIndexOf('/'))
  return (METHODS[path] ?? SERVICES[service] ?? admins).has(role)
}
