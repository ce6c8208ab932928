/** The JSON fields that this release added. Never edit this file. */
export type Added =
  | 'batch.hasReplicaChanges'
