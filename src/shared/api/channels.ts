/** Names of the Electron IPC channels, shared by the main process and the preload. */
export const CALL_CHANNEL = 'lab:call'
/** Requests the next part of the long reply with a given number; null marks the end. */
export const PART_CHANNEL = 'lab:part'
export const CONNECT_CHANNEL = 'lab:connect'
export const PORT_CHANNEL = 'lab:port'
/** Requests the next file or link that the OS wants opened, and resolves when there is one. */
export const FILE_CHANNEL = 'lab:file'
/** Shows the dialog that opens a file. */
export const CHOOSE_CHANNEL = 'lab:choose'
