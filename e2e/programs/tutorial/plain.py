# Levels 1 to 5 of the tutorial, typed as printed. It must have no guard, default or `try` that the page lacks.

node.next_finger = 0


def between(x, a, b):
    return a < x < b if a < b else x > a or x < b


def up_to(x, a, b):
    return x == b or between(x, a, b)


async def find_owner(id):
    if up_to(id, node.id, node.successors[0]):
        return node.successors[0]
    peer = closest_preceding(id)
    try:
        return (await call(peer, "lookup", id=id))["owner"]
    except RpcError:
        for i in range(node.bits):
            if node.fingers[i] == peer:
                node.fingers[i] = None
        raise


def closest_preceding(id):
    for f in reversed(node.fingers):
        if f is not None and between(f, node.id, id):
            return f
    return node.successors[0]


async def start():
    if node.contact is None:
        node.successors = [node.id]
    else:
        await join()


async def join():
    s = (await call(node.contact, "lookup", id=node.id))["owner"]
    others = (await call(s, "neighbors"))["successors"]
    if not node.successors:
        node.successors = ([s] + others)[: node.list_length]


@handler
async def tick(src, body):
    if not node.successors:
        await join()
        return
    s = node.successors[0]
    try:
        reply = await call(s, "neighbors")
    except RpcError:
        node.successors = [other for other in node.successors if other != s]
        if not node.successors:
            node.successors = [node.id]
    else:
        x = reply["predecessor"]
        node.successors = [s] + reply["successors"]
        if x is not None and between(x, node.id, s):
            node.successors.insert(0, x)
        node.successors = node.successors[: node.list_length]
        send(node.successors[0], "notify")
    p = node.predecessor
    if p is not None:
        try:
            await call(p, "ping")
        except RpcError:
            if node.predecessor == p:
                node.predecessor = None
    i = node.next_finger
    node.next_finger = (i + 1) % node.bits
    node.fingers[i] = await find_owner(finger_start(i))


@handler
async def lookup(src, body):
    return {"owner": await find_owner(body["id"])}


@handler
async def neighbors(src, body):
    return {"predecessor": node.predecessor, "successors": node.successors}


@handler
async def notify(src, body):
    if node.predecessor is None or between(src, node.predecessor, node.id):
        node.predecessor = src
    moving = {key: entry for key, entry in node.store.items() if not up_to(entry["id"], node.predecessor, node.id)}
    if moving:
        await call(node.predecessor, "take", moving=moving)
        for key in moving:
            if key in node.store:
                del node.store[key]


@handler
async def ping(src, body):
    pass


@handler
async def write(src, body):
    await call(await find_owner(body["id"]), "put", key=body["key"], id=body["id"], value=body["value"])


@handler
async def read(src, body):
    return await call(await find_owner(body["id"]), "get", key=body["key"])


@handler
async def put(src, body):
    node.store[body["key"]] = {"id": body["id"], "value": body["value"]}


@handler
async def get(src, body):
    if body["key"] not in node.store:
        raise RpcError(KEY_ABSENT)
    return {"value": node.store[body["key"]]["value"]}


@handler
async def take(src, body):
    for key, entry in body["moving"].items():
        if key not in node.store:
            node.store[key] = entry
