/** Bounds that every door and every node enforces: the one table of them (docs/limits.md). Units last in the names. */
export const MAX_KEY_BYTES = 1024
export const MAX_VALUE_BYTES = 1024 * 1024
/** A version may be so far ahead of the clock of the node that takes it in, ms: a day. */
export const MAX_VERSION_AHEAD_MS = 24 * 3_600_000
/** Writes that one version's millisecond can tell apart. */
export const MAX_COUNTER = 2 ** 31 - 1
/** Names of operations are random and short. */
export const MAX_OPERATION_CHARS = 64
/** Ids travel as at most 20 bytes. */
export const MAX_ID_BYTES = 20
export const MAX_NODES = 1024
/** Bounds of a machine's weight, by which its places are multiplied. */
export const MIN_WEIGHT = 0.1
export const MAX_WEIGHT = 100
/** Threads that the nodes of a lab are spread over. */
export const MAX_THREADS = 16
/** A ring up to this size is as quick in one thread, and starts sooner. */
export const NODES_ALONE = 256
/** Nodes of a lab that have a process of their own. */
export const MAX_PROCESSES = 32
export const MAX_BULK_KEYS = 100_000
/** Batches of the record in one answer. */
export const MAX_RECORD_BATCHES = 2000
/** How long a fork of a moment may run on, ms of simulated time; the acts in it, and the time that both its runs may take. */
export const MIN_FORK_MS = 500
export const MAX_FORK_MS = 60_000
export const MAX_FORK_ACTS = 64
export const MAX_FORK_TOOK_MS = 30_000
/** Changes of copies that are remembered for the keys of the past, and bytes of the values that only that memory holds. */
export const MAX_KEY_CHANGES = 500_000
export const MAX_KEY_CHANGE_BYTES = 64 * 1024 * 1024
/** Calls and events, each, that one question about a trace or a history is answered with at most. */
export const MAX_TRACED_CALLS = 20_000
/** The scheme of the links that the lab copies. */
export const LINK_SCHEME = 'torus-lab:'
/** A link that the system hands over is at most so long: a key of the most bytes, each of them escaped. */
export const MAX_LINK_CHARS = 4096
/** Batches a second that leave the host. */
export const BATCH_INTERVAL_MS = 33
/** Maintenance that found everything in place waits so long for company, ms. */
export const ROUTINE_INTERVAL_MS = 250
/** The same once nothing else has happened for `CALM_AFTER_MS`: each batch wakes a window and costs it more than what it says. */
export const CALM_INTERVAL_MS = 1_000
export const CALM_AFTER_MS = 10_000
/** Pulses (traffic events) in one batch; what is over is counted as dropped. */
export const MAX_TRAFFIC_PER_BATCH = 400
/** The ring that a lab starts with when nobody says otherwise. */
export const DEFAULT_NODES = 16
export const DEFAULT_SAMPLE_KEYS = 200
/** Bounds of the slow maintenance period, ms. */
export const MIN_PERIOD_MS = 100
export const MAX_PERIOD_MS = 60_000
/** How long a node waits for an answer of a peer, ms, and the bounds of that. */
export const DEFAULT_RPC_TIMEOUT_MS = 300
export const MIN_RPC_TIMEOUT_MS = 50
export const MAX_RPC_TIMEOUT_MS = 10_000
/** Bounds of the pace of protocol time, and of the latency that is added to a message, ms. */
export const MIN_CLOCK_RATE = 0.001
export const MAX_CLOCK_RATE = 1
export const MAX_LATENCY_MS = 60_000
export const MAX_LATENCY_RULES = 4096
/** Faults that are set together, and that are on or waiting; the longest that one waits or lasts, ms: a day. */
export const MAX_FAULTS_AT_ONCE = 256
export const MAX_FAULTS = 4096
export const MAX_FAULT_MS = 86_400_000
/** Pairs of nodes whose round trips and losses are kept: all pairs of 256 nodes. */
export const MAX_MEASURED_PAIRS = 65_536
/** Messages that are held at once; what comes beyond goes its way. */
export const MAX_HELD = 1024
/** Bounds of the circle and of the successor lists. */
export const MAX_BITS = 160
export const MAX_SUCCESSORS = 32
/** Copies of each record: at most, and when nobody says otherwise. */
export const MAX_REPLICAS = 8
export const DEFAULT_REPLICAS = 3
/** Nodes whose clocks agree, at most: each asks all others every second. */
export const MAX_AGREEING = 32
/** Members of a group that keeps one log; names in its registry, and bytes of each value. */
export const MIN_GROUP = 3
export const MAX_GROUP = 7
export const MAX_SETTINGS = 256
export const MAX_SETTING_BYTES = 1024
/** What a tree of digests tells of one of its branches, at most, bytes. */
export const MAX_BRANCH_BYTES = 64 * 1024
/** The longest time to live: ten years. */
export const MAX_TTL_MS = 10 * 365 * 86_400_000
/** The last moment that a date holds, milliseconds since 1970. */
export const MAX_DATE_MS = 8.64e15
/** Largest texts of a snapshot and of an import, in characters: a file of so many bytes has no more of them. */
export const MAX_SNAPSHOT_CHARS = 256 * 1024 * 1024
export const MAX_IMPORT_CHARS = 64 * 1024 * 1024
/** Records that a snapshot holds, tombstones included. */
export const MAX_SNAPSHOT_KEYS = 200_000
/** Events that a snapshot holds; the lab's own have fewer. */
export const MAX_SNAPSHOT_EVENTS = 50_000
/** A JSON text nests no deeper, and holds no more values than this. */
export const MAX_JSON_DEPTH = 64
export const MAX_JSON_VALUES = 8_000_000
/** Largest files of settings, of the window's place, and of a trace. */
export const MAX_SETTINGS_BYTES = 64 * 1024
export const MAX_TRACE_BYTES = 64 * 1024 * 1024
/** Records that came with files or from disk, and are at hand at once. */
export const OPENED_RECORDS = 2
/** Records of all runs on disk together, bytes: what is older makes room. */
export const MAX_SAVED_RECORDING_BYTES = 160 * 1024 * 1024
/** How long the reading of a text may take, ms, and the memory of the thread that reads it. */
export const MAX_READ_MS = 60_000
export const MAX_READER_MEMORY_MB = 2000
/** What a message quotes of a value, in characters. */
export const MAX_QUOTED_CHARS = 80

/** A preface, a header or a message that has begun must be whole by then, ms. */
export const HALF_MESSAGE_TIMEOUT_MS = 10_000
/** A whole request of the browser's door, its body included, ms. */
export const REQUEST_TIMEOUT_MS = 60_000
/** A peer that has read nothing of what was sent for so long is let go of, ms. */
export const READ_TIMEOUT_MS = 30_000

/** Connections to the browser's door, windows included. */
export const MAX_GATEWAY_CONNECTIONS = 512
/** Windows that are open at the browser's door at once. */
export const MAX_WINDOWS = 32
/** The headers of one request: a browser keeps 180 cookies of 4 KiB for a host, whichever of its ports set them. */
export const MAX_HEADER_BYTES = 1024 * 1024
/** Bytes that may wait in a window's socket before its updates and answers are held back. */
export const MAX_SOCKET_BUFFER_BYTES = 4 * 1024 * 1024
/** Commands of one window that may be under way at once. */
export const MAX_CALLS_PER_WINDOW = 256
/** Large replies (pages, values, whole rings) that are on their way to windows at once; one of each window. */
export const MAX_DOCUMENTS_AT_ONCE = 4

/** Connections to the port of one node: a process of many nodes needs one of them. */
export const MAX_NODE_CONNECTIONS = 256
/** Calls under way on one connection: a link of each node of a large ring, and room for clients. */
export const MAX_STREAMS_PER_CONNECTION = 1024
/** Large answers (values) on their way over one connection, and over all connections of a process. */
export const MAX_VALUES_PER_CONNECTION = 16
export const MAX_VALUES_AT_ONCE = 128
/** Nodes and ids that one message lists. */
export const MAX_LISTED = 1024
/** Bytes of keys and values that the nodes of one process hold together before they take no more. */
export const MAX_STORED_BYTES = 1024 * 1024 * 1024
/** Links that a node keeps, of strangers as well. */
export const MAX_LINKS = 1024
/** Requests of one link that may be under way at once. */
export const MAX_CALLS_PER_LINK = 8192
/** Bytes that may wait for the peer of one link, and for the peers of all links of a process. */
export const MAX_LINK_BUFFER_BYTES = 64 * 1024 * 1024
export const MAX_LINK_BUFFERS_BYTES = 256 * 1024 * 1024
