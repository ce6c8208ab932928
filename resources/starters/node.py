"""A Chord node for Torus Lab. Fill in the handlers marked TODO.

    torus-lab levels --program "python3 node.py"    check it (add --watch to check on every save)
    torus-lab --program "python3 node.py"           see it on the ring

Ids are hex strings of equal length, so < and == compare them as numbers. The owner of an id is the
first node at or after it, clockwise.

A function marked @handler serves the messages of its name. Add your own, such as notify. It gets
the sender and the body, and returns the fields of its reply as a dictionary, if it has any.

    reply = await call(peer, "lookup", id=node.id)  a request; raises RpcError on an error or timeout
    owner = reply["owner"]                          the reply is what the peer's handler returned
    send(peer, "notify", some_field=1)              a one-way message
    print("anything")                               goes to the node's log

Other handlers can run during an await, and change the node's state. An RpcError that a handler
does not catch becomes its reply. The protocol and the levels: docs/reference/program-protocol.md in Torus Lab.
"""
import json
import sys
import warnings

TIMEOUT, UNAVAILABLE, KEY_ABSENT = 0, 11, 20
HANDLERS = {}
_MESSAGES, sys.stdout = sys.stdout, sys.stderr  # the real stdout is only for messages


def handler(function):
    HANDLERS[function.__name__] = function
    return function


class node:
    """This node's state. The lab reads it after every message."""

    id = None
    contact = None  # the node to join through; None for the first node
    bits = 16
    list_length = 1  # how many successors to keep
    predecessor = None
    successors = []  # empty until the node has joined; a node alone lists itself
    fingers = []  # fingers[i] is the owner of finger_start(i), or None
    store = {}


def finger_start(i):
    """The id 2^i after this node."""
    return format((int(node.id, 16) + 2**i) % 2**node.bits, "0%dx" % len(node.id))


async def start():
    """Runs once, after init."""
    # TODO level 1: without a contact, create a ring of one node.
    # TODO level 2: otherwise, ask the contact for your successor.


@handler
async def tick(src, body):
    """Runs once per round."""
    # TODO level 2: stabilize. Level 3: move keys. Level 4: fix a finger. Level 5: survive crashes.


@handler
async def lookup(src, body):
    # TODO level 1: return {"owner": the owner of body["id"]}.
    raise RpcError(UNAVAILABLE, "lookup is not written yet")


@handler
async def write(src, body):
    # TODO level 1: store body["value"] under body["key"] at the owner of body["id"].
    raise RpcError(UNAVAILABLE, "write is not written yet")


@handler
async def read(src, body):
    # TODO level 1: return {"value": the value of body["key"]}, or raise RpcError(KEY_ABSENT).
    raise RpcError(UNAVAILABLE, "read is not written yet")


# Plumbing. You do not need to change anything below.


class RpcError(Exception):
    def __init__(self, code, text=""):
        super().__init__(code, text)
        self.code, self.text = code, text


def log(*values):
    print(*values, file=sys.stderr, flush=True)


def send(dest, type, /, **fields):
    if "msg_id" in fields:
        _stop("`send` got the field msg_id, which only a request has",
              "Pass only the fields that you need. To wait for a reply, use `await call(...)`.")
    _check_address(dest, type, fields)
    _write(dest, type, fields)


class Reply:
    # Suspends a handler until the reply to a request arrives.
    last_id = 0
    waiting = {}

    def __await__(self):
        return (yield Reply.last_id)


async def call(dest, type, /, **fields):
    _check_address(dest, type, fields)
    Reply.last_id += 1
    _write(dest, type, {**fields, "msg_id": Reply.last_id})
    reply = await Reply()
    if reply["type"] == "error":
        raise RpcError(reply["code"], reply.get("text", ""))
    return {name: value for name, value in reply.items() if name not in ("type", "in_reply_to")}


def _write(dest, type, fields, place=None):
    def refuse(value):
        _check_awaited(value)
        holder = "the node's state" if type == "state_ok" else f"`{type}`"
        _stop(f"{holder} holds {value!r:.60}, which cannot be sent",
              "Use only strings, numbers, None, lists and dictionaries. This node's id is `node.id`.", place)

    message = {"src": node.id, "dest": dest, "body": {**fields, "type": type}}
    print(json.dumps(message, default=refuse), file=_MESSAGES, flush=True)


def resume(task, reply=None):
    with warnings.catch_warnings(record=True) as caught:
        warnings.filterwarnings("always", _NEVER_AWAITED)
        try:
            msg_id = task.send(reply)
            if msg_id is None:
                _stop("a handler waits for asyncio, which the starter does not use",
                      "Await only `call` and your own functions. The lab runs `tick` once per round.")
            Reply.waiting[msg_id] = task
        except StopIteration:
            pass
        except Exception as error:
            trace = error.__traceback__ if "coroutine" in str(error) else None
            while trace := trace and trace.tb_next:
                _check_awaited(*trace.tb_frame.f_locals.values())
            raise
        finally:
            for warning in list(caught):
                _check_awaited(warning.source)
                log(f"{warning.category.__name__}: {warning.message}")
            if _REPORTS:
                sys.exit(_REPORTS[0])


async def serve(src, body, function, *arguments):
    place = None
    try:
        work = _begin(function, arguments)
        frame = work.cr_frame
        type, fields = body["type"] + "_ok", await work
        place = frame.f_code.co_filename, frame.f_lineno, frame.f_code.co_name
        _check_result(function.__name__, fields, "msg_id" in body, place)
    except RpcError as error:
        type, fields = "error", {"code": error.code, "text": error.text}
    if "msg_id" in body:
        _write(src, type, {**(fields or {}), "in_reply_to": body["msg_id"]}, place)


# The checks below stop the node with the line of a mistake, where Python would name a line of the plumbing.

_NEVER_AWAITED = "coroutine .* was never awaited"
_REPORTS = []  # so that a handler's `except:` cannot hide one


def _stop(problem, advice, place=None):
    # A place is (file, line, function). The default is the innermost caller outside the plumbing.
    import traceback

    plumbing = range(log.__code__.co_firstlineno, _refuse_breakpoint.__code__.co_firstlineno + 1)
    for frame, line in traceback.walk_stack(sys._getframe()):
        code = frame.f_code
        if frame.f_globals is globals() and code.co_firstlineno not in plumbing:
            if place is None and code.co_name not in ("<module>", "main"):
                place = code.co_filename, line, code.co_name
    where = traceback.format_list([(*place, None)]) if place else []
    _REPORTS.append("".join([*where, f"UsageError: {problem}\n  {advice}"]))
    sys.exit(_REPORTS[0])


def _definition(function):
    code = function.__code__
    return code.co_filename, code.co_firstlineno + (function in HANDLERS.values()), code.co_name


def _begin(function, arguments):
    name = function.__name__
    header = f"async def {name}({'src, body' if arguments else ''}):"
    try:
        work = function(*arguments)
    except TypeError as error:
        if error.__traceback__.tb_next:
            raise
        _stop(f"`{name}` has the wrong parameters", f"Write `{header}`.", _definition(function))
    if not hasattr(work, "cr_frame"):
        if hasattr(work, "asend"):
            _stop(f"`{name}` uses `yield`", "Write `return` instead.", _definition(function))
        _stop(f"`{name}` is defined without `async`", f"Write `{header}`.", _definition(function))
    return work


def _check_awaited(*values):
    for value in values:
        # A coroutine that has not started has a frame, but neither runs nor waits.
        if getattr(value, "cr_origin", None) and value.cr_frame and not value.cr_running and not value.cr_await:
            import traceback

            place, name = value.cr_origin[0], value.__name__
            line = traceback.FrameSummary(*place).line
            if line.count(f"await {name}(") == line.count(f"{name}(") > 0:
                _stop(f"`await` comes too late for this call of `{name}`",
                      f"Await the call before you use its result: `(await {name}(...))[...]`.", place)
            _stop(f"`{name}` is called without `await`, so it never runs",
                  f"Write `await {name}(...)`. The function that does so must be an `async def`.", place)


def _check_result(name, result, is_request, place):
    _check_awaited(result)
    if isinstance(result, RpcError):
        _stop(f"`{name}` returns an RpcError", "Write `raise` instead of `return`.", place)
    if is_request and result in (UNAVAILABLE, KEY_ABSENT):
        _stop(f"`{name}` returns the error code {result}", "Write `raise RpcError(...)` with that code.", place)
    if is_request and result is not None and not isinstance(result, dict):
        field = {"lookup": "owner", "read": "value"}.get(name, "name")
        advice = "Return nothing." if name == "write" else f'Name each field of the reply: `return {{"{field}": ...}}`.'
        _stop(f"`{name}` returns {result!r:.60}, but a reply is a dictionary", advice, place)


def _check_address(dest, type, fields):
    _check_awaited(dest)
    if not isinstance(type, str):
        _stop("the name of a message is not a string", 'Put it in quotes, after the id: `call(peer, "lookup", id=...)`.')
    if not isinstance(dest, str):
        advice = ("Test for `None` first. A function without `return` also gives `None`." if dest is None
                  else 'Take the id out of the reply, as in `reply["owner"]`.' if isinstance(dest, dict)
                  else "Pass one id, which is a string, such as `node.successors[0]`.")
        _stop(f"`{type}` is sent to {dest!r:.60}, which is not an id", advice)
    if type in HANDLERS or "in_reply_to" in fields:
        return
    if dest == "client" or type.endswith("_ok"):
        _stop(f"`{type}` is sent as a reply", "A handler replies with `return`, and the starter sends the reply.")
    if dest in HANDLERS:
        _stop(f"the message `{dest}` comes before the id", f'Write the id first: `(peer, "{dest}")`.')
    function = globals().get(type)
    if hasattr(function, "__code__"):
        _stop(f"`{type}` is sent as a message, but its function lacks `@handler`",
              "Write `@handler` on the line above it. A handler takes `(src, body)`.", _definition(function))
    _stop(f"there is no handler for `{type}`",
          f"Write it above the plumbing, or correct the name. The handlers are {', '.join(HANDLERS)}.")


def _refuse_breakpoint():
    _stop("`breakpoint()` cannot work, because stdin carries the messages", "Remove it, and use `print`.")


def main():
    sys.breakpointhook = _refuse_breakpoint
    sys.set_coroutine_origin_tracking_depth(1)
    warnings.filterwarnings("ignore", _NEVER_AWAITED)  # resume reports it
    for line in sys.stdin:
        message = json.loads(line)
        src, body = message["src"], message["body"]
        if "in_reply_to" in body:
            resume(Reply.waiting.pop(body["in_reply_to"]), body)
        elif body["type"] == "state":
            keys = len(node.store) if hasattr(getattr(node, "store", None), "__len__") else None
            _write(src, "state_ok", dict(in_reply_to=body["msg_id"], predecessor=node.predecessor,
                   successors=node.successors, fingers=node.fingers, keys=keys))
        elif body["type"] == "init":
            node.id, node.contact, node.bits = body["node_id"], body["contact"], body["bits"]
            node.list_length, node.fingers = body["successors"], [None] * node.bits
            _write(src, "init_ok", {"in_reply_to": body["msg_id"]})
            resume(serve(src, {"type": "start"}, start))
        else:
            if body["type"] not in HANDLERS:
                _check_address(node.id, body["type"], {})
            resume(serve(src, body, HANDLERS[body["type"]], src, body))


if __name__ == "__main__":
    main()
