/** The names that a load writes. */

/** The start of every load's keys. */
export const KEY_PREFIX = 'load:'
/** The start of a Raft setting's name, before the load's key. */
export const SETTING_PREFIX = 'config/'
