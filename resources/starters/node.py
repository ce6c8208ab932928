"""A Chord node for Torus Lab. Fill in the handlers marked TODO.

    torus-lab levels --program "python3 node.py"    check it (add --watch to check on every save)
    torus-lab --program "python3 node.py"           see it on the ring

Ids are hex strings of equal length, so < and == compare them as numbers. The owner of an id is the
first node at or after it, clockwise.

A function marked @handler serves the messages of its name. Add your own, such as notify. It gets
the sender and the body, and returns the fields of its reply, if any.

    reply = await call(peer, "get_predecessor")     a request; raises RpcError on an error or timeout
    send(peer, "notify", some_field=1)              a one-way message
    log("anything")                                 print() is reserved for messages

Other handlers can run during an await, and change the node's state. An RpcError that a handler
does not catch becomes its reply. The protocol and the levels: docs/reference/program-protocol.md in Torus Lab.
"""
import json
import sys

TIMEOUT, UNAVAILABLE, KEY_ABSENT = 0, 11, 20
HANDLERS = {}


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
    print(json.dumps({"src": node.id, "dest": dest, "body": {**fields, "type": type}}), flush=True)


class Reply:
    """Suspends a handler until the reply to a request arrives."""

    last_id = 0
    waiting = {}

    def __await__(self):
        return (yield Reply.last_id)


async def call(dest, type, /, **fields):
    Reply.last_id += 1
    send(dest, type, **{**fields, "msg_id": Reply.last_id})
    reply = await Reply()
    if reply["type"] == "error":
        raise RpcError(reply["code"], reply.get("text", ""))
    return {name: value for name, value in reply.items() if name not in ("type", "in_reply_to")}


def resume(task, reply=None):
    try:
        Reply.waiting[task.send(reply)] = task
    except StopIteration:
        pass


async def serve(src, body, work):
    try:
        type, fields = body["type"] + "_ok", await work or {}
    except RpcError as error:
        type, fields = "error", {"code": error.code, "text": error.text}
    if "msg_id" in body:
        send(src, type, **{**fields, "in_reply_to": body["msg_id"]})


def main():
    for line in sys.stdin:
        message = json.loads(line)
        src, body = message["src"], message["body"]
        if "in_reply_to" in body:
            resume(Reply.waiting.pop(body["in_reply_to"]), body)
        elif body["type"] == "state":
            send(src, "state_ok", in_reply_to=body["msg_id"], predecessor=node.predecessor,
                 successors=node.successors, fingers=node.fingers, keys=len(node.store))
        elif body["type"] == "init":
            node.id, node.contact, node.bits = body["node_id"], body["contact"], body["bits"]
            node.list_length, node.fingers = body["successors"], [None] * node.bits
            send(src, "init_ok", in_reply_to=body["msg_id"])
            resume(serve(src, {"type": "start"}, start()))
        elif body["type"] in HANDLERS:
            resume(serve(src, body, HANDLERS[body["type"]](src, body)))
        else:
            sys.exit("no handler for " + body["type"])


if __name__ == "__main__":
    main()
