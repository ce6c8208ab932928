/** The methods that a lab's nodes call on each other, most familiar first. Clients' methods are not among them. */
export const PEER_METHODS = [
  ...['notify', 'neighbours', 'changed', 'nudge', 'ping', 'route', 'resolve', 'fingers', 'leaving'],
  ...['read', 'write', 'replicate', 'confirm', 'push', 'fetch', 'bringHome', 'branches', 'replacedWrites'],
  ...['prepare', 'accept', 'install', 'viewsOf', 'retire'],
  ...['raftVote', 'raftAppend', 'raftSnapshot', 'raftChunk', 'raftInvite', 'raftAsk', 'findClosest', 'time']
]
