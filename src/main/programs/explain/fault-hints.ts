/** Hints that are more specific than those of a fault's rule. */
import type { HintTable } from './words'

const PROMISE_HINT = 'In JavaScript, `{}` is what a promise becomes in a message, so look for a missing `await`.'

/** By the fault's message. */
export const FAULT_HINTS: HintTable = [
  [
    /^was still computing/,
    "A loop does not end. Other handlers cannot change the node's state while it runs, so do not wait in one. The lab sends `tick` once per round."
  ],
  [
    /between two steps/,
    'A step must end with the reply to `state`. With threads, answer `state` only when each has finished or waits for a reply; with asyncio, first let the tasks run.'
  ],
  [
    /^sent more than [\d,]+ messages/,
    'A loop sends without end. Send once, and return: the lab sends `tick` once per round.'
  ],
  [
    /not JSON: "(> |--Return--)/,
    'The debugger of `breakpoint()` needs stdin and stdout, which carry the messages. Remove the call.'
  ],
  [
    /^exited with code 0/,
    'A node must keep reading stdin until it ends. In a starter, keep the plumbing to its last line, and do not exit from a handler.'
  ],
  [/^(sent \S+ to|reported) \{\}/, PROMISE_HINT],
  [/^sent \S+ to null/, 'The predecessor, a finger and the contact can be unknown. Test for that before you send.'],
  [
    /^sent \S+ to .*(not a node's id|no node has that id)$/,
    'A message goes to the id of one node, such as the successor.'
  ],
  [
    /^sent \S+ but its \S+ is not an integer/,
    'The fields `type`, `msg_id` and `in_reply_to` belong to the protocol. Send your own data, such as keys, inside another field.'
  ],
  [/but no node has that id$/, "A pointer holds the id of a node. The id of a key or of a finger's start is not one."],
  [/as its successors, which must be a list/, 'The successors are a list, even of one node: `[node.id]`.'],
  [
    /^reported \{.*but an id is/,
    'This is a whole reply or body. Take the id out of it, such as its field "owner". The id of the sender is `src`.'
  ],
  [/^reported \[.*but an id is/, 'This is a list, where one id belongs.'],
  [
    /^reported null in its successor list/,
    'The successor list holds only ids. Test for an unknown node before you add it.'
  ],
  [/fingers, but .* need/, 'The fingers keep their number. Assign to finger `i` instead of appending.'],
  [
    /which names no owner/,
    'The reply needs the field "owner". In a starter, the handler and each function that finds the owner must `return` it on every path.'
  ],
  [
    /whose value is not a string/,
    'The reply needs the field "value", with the string that was written. In a starter, `return` it, or fail with `RpcError(KEY_ABSENT)`.'
  ],
  [/which has no integer code/, 'The code comes first, and then the text: `RpcError(KEY_ABSENT, "no such key")`.']
]

/** By the line of the error output that names the cause. */
export const JAVASCRIPT_HINTS: HintTable = [
  [
    /^SyntaxError: (Unexpected reserved word|await is only valid)/,
    'A function that uses `await` must be `async`. Its callers must then `await` it too.'
  ],
  [
    /^SyntaxError/,
    'Nothing ran. The error output shows the line; look there and before it for a missing bracket, comma or quote.'
  ],
  [
    /^ReferenceError/,
    "Check the spelling, and declare the name first. The node's state is in `node`, as in `node.id`."
  ],
  [
    /^TypeError: .*(undefined|null|is not iterable)/,
    'A value is missing here. A misspelled field, a function without `return` and a field of a promise that lacks `await` all give `undefined`.'
  ],
  [/^Error: no handler for/, 'Each message needs a method of its name in `handlers`. Check the spelling.']
]
