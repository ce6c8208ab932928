/** Hints that are more specific than those of a fault's rule. */
import type { Mistake } from '../protocol'
import type { HintTable } from './words'

/** The hint for each common mistake. */
export const MISTAKE_HINTS: Record<Mistake, string> = {
  'endless-loop':
    "A loop does not end. Other handlers cannot change the node's state while it runs, so do not wait in one. The lab sends `tick` once per round.",
  'late-message':
    'A step must end with the reply to `state`. With threads, answer `state` only when each has finished or waits for a reply; with asyncio, first let the tasks run.',
  'endless-sending': 'A loop sends without end. Send once, and return: the lab sends `tick` once per round.',
  debugger: 'The debugger of `breakpoint()` needs stdin and stdout, which carry the messages. Remove the call.',
  'early-exit':
    'A node must keep reading stdin until it ends. In a starter, keep the plumbing to its last line, and do not exit from a handler.',
  'empty-object': 'In JavaScript, `{}` is what a promise becomes in a message, so look for a missing `await`.',
  'null-address': 'The predecessor, a finger and the contact can be unknown. Test for that before you send.',
  'unknown-address': 'A message goes to the id of one node, such as the successor.',
  'reserved-field':
    'The fields `type`, `msg_id` and `in_reply_to` belong to the protocol. Send your own data, such as keys, inside another field.',
  'unknown-pointer': "A pointer holds the id of a node. The id of a key or of a finger's start is not one.",
  'successors-not-list': 'The successors are a list, even of one node: `[node.id]`.',
  'object-as-id':
    'This is a whole reply or body. Take the id out of it, such as its field "owner". The id of the sender is `src`.',
  'list-as-id': 'This is a list, where one id belongs.',
  'null-successor': 'The successor list holds only ids. Test for an unknown node before you add it.',
  'finger-count': 'The fingers keep their number. Assign to finger `i` instead of appending.',
  'no-owner':
    'The reply needs the field "owner". In a starter, the handler and each function that finds the owner must `return` it on every path.',
  'no-value':
    'The reply needs the field "value", with the string that was written. In a starter, `return` it, or fail with `RpcError(KEY_ABSENT)`.',
  'no-error-code': 'The code comes first, and then the text: `RpcError(KEY_ABSENT, "no such key")`.'
}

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
