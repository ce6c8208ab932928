/** Names of the desktop door's channels, as both of its ends know them. */
export const CALL_CHANNEL = 'lab:call'
/** Asks for the next part of a long reply, by its number; null is the end. */
export const PART_CHANNEL = 'lab:part'
export const CONNECT_CHANNEL = 'lab:connect'
export const PORT_CHANNEL = 'lab:port'
/** Asks for the next file or link that the system wants opened; answered when there is one. */
export const FILE_CHANNEL = 'lab:file'
