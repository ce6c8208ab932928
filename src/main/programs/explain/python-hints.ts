/** Hints for Python's exceptions. Each pattern covers the wording of versions 3.9 to 3.14. */
import type { HintTable } from './words'

export const AWAIT_HINT =
  '`call` and each `async def` function run only with `await` before them. To use a part of the result on the same line, write `(await call(...))["owner"]`.'

/** For an exception without a frame in the student's code. The starter explains the other mistakes that it meets. */
export const PLUMBING_HINTS: HintTable = [
  [/has no len\(\)/, '`node.store` must stay a dictionary, because the starter reports its size.']
]

const SYNTAX: HintTable = [
  [
    /^TabError/,
    'This block mixes tabs and spaces, which look alike. Indent all of its lines again, with four spaces for each level.'
  ],
  [
    /expected an indented block/,
    'A line that ends with a colon needs an indented statement below it. A comment is not one, so write `pass` until you have code.'
  ],
  [
    /^IndentationError/,
    'All lines of a block start in the same column. Only a line that ends with a colon opens a block.'
  ],
  [
    /'await' outside async function|asynchronous comprehension outside/,
    'A function that uses `await` must be defined with `async def`. Its callers must then `await` it too.'
  ],
  [/'\w+' outside function/, 'Indent this line, so that it is inside its function.'],
  [/expected 'except' or 'finally'/, 'The `try` before this line needs an `except` in the same column.'],
  [/unterminated triple-quoted|EOF while scanning/, 'A `"""` at or before this line is not closed.'],
  [
    /invalid (non-printable )?character/,
    'Text that is copied from a document can hold such characters. Type it again.'
  ],
  [
    /^SyntaxError/,
    'Python cannot read this line or the one before it, so nothing ran. Common causes are a missing colon, bracket, comma or quote, `=` for `==`, and pseudocode that is not yet Python.'
  ]
]

const NAMES: HintTable = [
  [/name 'self' is not/, 'Handlers are plain functions. The state is in `node`, as in `node.id`.'],
  [/name '(null|none|nil|true|false|unknown)' is not/, 'Python writes `None`, `True` and `False`.'],
  [
    /name '(log|send|call|RpcError)' is not/,
    'The plumbing is defined at the end of the file, so use it only inside functions.'
  ],
  [/name 'me' is not/, '`me` in the pseudocode is `node.id`.'],
  [/name 'successor' is not|'node' has no attribute 'successor'/, 'The successor is `node.successors[0]`.'],
  [
    /name '(successors|predecessor|contact|fingers|store|bits|list_length)' is not/,
    "The node's state is in `node`, so write `node.` before this name."
  ],
  [
    /^NameError/,
    'Nothing has this name when the line runs. Check its spelling, and define it first. A string needs quotes, and a field of a message is read as `body["key"]`.'
  ],
  [
    /^UnboundLocalError: .*'node'/,
    'This function uses `node` as a variable of its own, which hides the state. Give that variable another name.'
  ],
  [
    /^UnboundLocalError/,
    'This line can run before the function has assigned the variable. If the value must outlast the call, keep it in `node`.'
  ],
  [/'node' has no attribute/, 'Check the spelling, or give the attribute a first value in `class node`.'],
  [/^(ModuleNotFound|Import)Error/, "Check the spelling. A node needs nothing outside Python's standard library."]
]

const CALLS: HintTable = [
  [/coroutine/, AWAIT_HINT],
  [
    /can't be (used in 'await' expression|awaited)/,
    'Only `call` and `async def` functions can be awaited, and `send` is neither. Remove `await`, or define the function with `async def`.'
  ],
  [
    /\b(call|send)\(\) (takes|missing|got)/,
    'Pass the id, then the name of the message, and then each field by name: `call(peer, "lookup", id=node.id)`.'
  ],
  [/\bhandler\(\) missing/, 'Write `@handler` without parentheses.'],
  [/__init__\(\) missing .*'code'/, 'An error needs a code, as in `raise RpcError(KEY_ABSENT)`.'],
  [/\(\) (takes|missing|got) .*argument/, "The arguments of this call do not match the function's parameters."],
  [
    /exceptions must derive/,
    'A code is not an exception. Write `raise RpcError(KEY_ABSENT)`, with the code that you mean.'
  ],
  [/catching classes that/, 'A code is not an exception. Write `except RpcError as error:`, and test `error.code`.'],
  [/object is not callable/, 'The value before the parentheses is not a function. An index needs square brackets.'],
  [/^RecursionError/, 'A function calls itself without end. To ask another node, use `await call(peer, ...)`.'],
  [/event loop/, 'The starter runs without asyncio. Use `await` only with `call` and your own functions.']
]

const VALUES: HintTable = [
  [
    /NoneType|^KeyError: None/,
    'A value here is `None`. The predecessor, a finger and the contact can be, so test them first. `send` and a function without `return` also give `None`.'
  ],
  [/'dict' object has no attribute '(append|add)'/, 'Store a value in a dictionary with `node.store[key] = value`.'],
  [
    /'dict' object has no attribute/,
    'A body and a reply are dictionaries. Read a field as `body["key"]`, not `body.key`.'
  ],
  [
    /'str' object has no attribute/,
    'This value is a string. An id is one, and has no fields or methods of a node: ask the node with `await call(peer, "name")`.'
  ],
  [/string indices must be/, 'This value is a string, such as an id, and not a dictionary.'],
  [
    /'type' object (is not subscriptable|does not support item)|type 'node' is not subscriptable/,
    'Read the state with a dot, as in `node.id`.'
  ],
  [
    /'str' and 'int'|'int' and 'str'|concatenate str \(not "int"\)|with base 10|during string formatting/,
    'Text and a number are mixed here. Ids are hex strings: compare them as they are, or convert one with `int(id, 16)`.'
  ],
  [
    /'str' and 'dict'|'dict' and 'str'/,
    'One value is a whole dictionary. Take the id out of it, as in `reply["owner"]`.'
  ],
  [
    /'str' and 'list'|'list' and 'str'|concatenate (str \(not "list"\)|list \(not "str"\))/,
    'A list and an id are mixed here. `node.successors[0]` is an id, and `[id]` is a list.'
  ],
  [
    /^IndexError/,
    'The list has no such entry. `node.successors` is empty until the node has joined, and `node.fingers` ends at `node.bits - 1`.'
  ],
  [/^KeyError/, 'The dictionary lacks this key. Check its spelling, or test for it with `in` first.'],
  [
    /changed (size )?during iteration/,
    'The collection changed while the loop ran, in the loop or in another handler during an `await`. Loop over a copy, such as `list(node.store)`.'
  ],
  [
    /values to unpack/,
    'The number of names differs from the number of values. A loop over a dictionary needs `.items()` for pairs.'
  ],
  [/not JSON serializable/, 'A message holds only strings, numbers, `None`, lists and dictionaries.']
]

export const PYTHON_HINTS: HintTable = [
  ...SYNTAX,
  ...NAMES,
  ...CALLS,
  ...VALUES,
  [/^\w+/, 'An exception ends the node, unless it is an `RpcError`. Log the values that the line uses.']
]
