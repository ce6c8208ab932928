"""A member of a ring of Torus Lab with gRPC's own tools for Python; docs/run/custom-nodes.md goes through it step by step.

python -m grpc_tools.protoc -I../../proto --python_out=. --grpc_python_out=. own-node.proto
python node.py 127.0.0.1:8450 [127.0.0.1:8440, a member of the ring to join]
"""

import asyncio
import functools
import hashlib
import secrets
import signal
import sys
import time
from operator import attrgetter
from types import SimpleNamespace

import grpc
import own_node_pb2 as pb
import own_node_pb2_grpc as rpc

ROUND_S, CALL_S, TRIES, LIST_LENGTH, MAX_HOPS = 0.2, 1.0, 25, 8, 64
LEAD_MS = 2000  # How far a node's versions may be ahead of the clock.
Code = grpc.StatusCode
order = attrgetter("version.wall_ms", "version.counter", "version.writer")


def id_of(text):
    """Hashes a text to a 20-byte id. Ids compare like big-endian numbers."""
    return hashlib.sha256(text.encode()).digest()[:20]


def between(a, x, b):
    """Whether x is strictly inside the arc (a, b); if a = b, that is every id but a."""
    return a < x < b if a < b else x > a or x < b


def in_arc(a, x, b):
    return between(a, x, b) or x == b


class Records(dict):
    def visible(self, key):
        record = self.get(key)
        is_over = record is None or record.deleted or 0 < record.expires_at_ms <= time.time() * 1000
        return None if is_over else record

    def keep_newer(self, records):
        for record in records:
            if record.key not in self or order(record) > order(self[record.key]):
                self[record.key] = record


def demand(is_met, otherwise, code=Code.INVALID_ARGUMENT):
    """Raises an error that the caller receives as a gRPC status."""
    if not is_met:
        raise grpc.aio.AioRpcError(code, grpc.aio.Metadata(), grpc.aio.Metadata(), otherwise)


def check(request, value=b""):
    length = len(request.key.encode())
    demand(0 < length <= 1024, f"key is not 1 to 1024 bytes long: {length}")
    demand(len(value) <= 1 << 20, f"value is longer than 1 MiB: {len(value)}")
    demand(request.key_id == id_of(request.key), f"id is not the hash of its key: {request.key_id.hex()}")


@functools.cache
def methods_at(address):
    options = [("grpc.max_reconnect_backoff_ms", 1000), ("grpc.enable_http_proxy", 0)]
    channel = grpc.aio.insecure_channel(address, options=options)
    return vars(rpc.RingStub(channel)) | vars(rpc.StorageStub(channel))


def call(to, method, **fields):
    request = getattr(pb, f"{method}Request")(**fields)
    return methods_at(to.address)[method](request, timeout=CALL_S)


async def place_of(node):
    """A node's neighbours and range. None if it is silent, which proves nothing; False if it is certainly gone."""
    try:
        place = await call(node, "Neighbours")
        return place if place.node.id == node.id else False
    except grpc.RpcError as error:
        return False if error.code() == Code.ABORTED or "Connection refused" in error.details() else None


class Node:
    """The node's state. The capitalized methods are RPC handlers, which return the fields of a response."""

    def __init__(self, address, contact):
        self.me = pb.NodeRef(id=id_of(address), address=address)
        self.life = secrets.token_hex(16)
        self.is_member, self.is_leaving = not contact, False
        self.pred, self.succ = self.me, [self.me]
        self.start = None if contact else self.me.id  # This node serves (start, me]; None while it serves nothing.
        self.replaced = 0  # Rounds in a row in which the successor served this range too.
        self.giver = None  # It reports this node's range as its own until it has the reply to its last call.
        self.floor_ms = 0  # No new version is older than this.
        self.records = Records()
        self.accepted = set()  # The hand-offs to this node, to recognize one that is repeated.
        self.handoff = self.recipient = None  # The range being handed off; unserved until the recipient answers.
        self.returned = set()  # The keys that arrived meanwhile. A recipient that leaves does not send them twice.

    async def live(self, contact):
        """Joins, then maintains its pointers and range until it has left."""
        while self.is_member or not self.is_leaving:
            try:
                if not self.is_member:
                    await self.join(contact)
                await self.keep_range(await self.stabilize())
            except grpc.RpcError as error:
                print(f"to be tried again: {error.details()}", file=sys.stderr)
            await asyncio.sleep(ROUND_S)

    async def join(self, contact):
        """Joins just before the owner of this node's id, as that owner's predecessor sees it."""
        after = await call(await self.lookup(self.me.id, pb.NodeRef(address=contact)), "Neighbours")
        before = await call(after.predecessor, "Neighbours")
        self.follow(before.successors)
        self.pred, self.is_member = before.node, True

    def follow(self, nodes):
        """Adopts another node's successor list, up to where it wraps around."""
        self.succ = []
        for node in nodes[:LIST_LENGTH]:
            if not node.address or not between([self.me, *self.succ][-1].id, node.id, self.me.id):
                break
            self.succ.append(node)
        self.succ = self.succ or [self.me]

    async def stabilize(self):
        """Finds the successor, notifies it, and returns its neighbours. A lone node calls itself."""
        for head in [*self.succ, self.me]:
            if place := await place_of(head):
                break
        if between(self.me.id, place.predecessor.id, place.node.id):
            place = await place_of(place.predecessor) or place
        self.follow([place.node, *place.successors])
        if not self.start or place.predecessor.id != self.me.id:
            await call(place.node, "Notify", node=self.me, life=self.life)
        return place

    async def keep_range(self, successor):
        """Hands off the part of the range that belongs to another node, and takes over a range that no node serves."""
        me, after = self.me.id, successor.served_from
        is_theirs = after and between(after, me, successor.node.id)
        if not is_theirs and self.giver == successor.node.id:
            self.giver = None
        self.replaced = self.replaced + 1 if self.start and is_theirs and self.giver != successor.node.id else 0
        if self.handoff:
            await self.give()
        elif self.start and between(self.start, self.pred.id, me):
            await self.give(self.pred, self.pred.id)
        elif self.is_leaving and self.start and self.succ[0].id != me:
            await self.give(self.succ[0], me)
        elif self.is_leaving:
            self.is_member = False
        elif self.replaced > 1:  # One reply proves nothing: it may predate the range.
            self.start = None  # This node was replaced while it was away.
        elif self.start is None and not is_theirs and me in (after, successor.node.id):
            self.take_over(self.pred.id)

    def take_over(self, start):
        """Serves a range without its records. They may still arrive, and must not outrank later writes."""
        self.start, self.floor_ms = start, int(time.time() * 1000) + LEAD_MS

    async def give(self, recipient=None, end=None):
        """Hands a range to another node, or learns that it stays here. Without arguments, resumes the hand-off."""
        if recipient:
            self.recipient, self.handoff, self.returned = recipient, {"start": self.start, "end": end}, set()
        sender, arc = {"from": pb.Party(id=self.me.id, life=self.life)}, self.handoff
        records = [record for record in self.records.values() if in_arc(arc["start"], record.key_id, arc["end"])]
        try:
            for record in records:  # One record per message stays within every size limit.
                await call(self.recipient, "BringHome", **sender, records=[record], range=arc)
            await call(self.recipient, "BringHome", **sender, range={**arc, "whole": True})
            if not self.handoff:
                return  # The recipient has left meanwhile, and returned the range.
            for key in {record.key for record in records} - self.returned:
                del self.records[key]
            self.handoff, self.start = None, arc["end"]
            self.is_member = self.start != self.me.id  # A node that has handed off its whole range has left.
        except grpc.RpcError as error:
            if error.code() == Code.FAILED_PRECONDITION or await place_of(self.recipient) is False:
                self.handoff = None

    async def lookup(self, id_, at):
        """Finds the owner of an id by an iterative lookup."""
        for _ in range(MAX_HOPS):
            reply = await call(at, "Route", id=id_)
            if reply.HasField("owner"):
                return reply.owner.owner
            at = reply.closer.nodes[0]
        demand(False, f"no way to the owner: {id_.hex()}", Code.UNAVAILABLE)

    async def Ping(self, request):
        return {"node": self.me, "life": self.life}

    async def Neighbours(self, request):
        place = {"predecessor": self.pred, "successors": self.succ, "served_from": self.start}
        return {"node": self.me, "life": self.life, **place}

    async def Notify(self, request):
        before, node = self.pred, request.node
        demand(len(node.id) == 20, f"id is not 20 bytes long: {len(node.id)}")
        is_nearer = between(before.id, node.id, self.me.id)
        if is_nearer or node.id != before.id and await place_of(before) is False and self.pred is before:
            self.pred = node
            if not is_nearer and self.start == before.id:
                self.take_over(node.id)  # No other node serves the dead node's range.

    async def Route(self, request):
        me, id_ = self.me, request.id
        demand(len(id_) == 20, f"id is not 20 bytes long: {len(id_)}")
        if in_arc(self.pred.id, id_, me.id):
            return {"owner": {"owner": me, "predecessor": self.pred.id}}
        if in_arc(me.id, id_, self.succ[0].id):
            return {"owner": {"owner": self.succ[0], "predecessor": me.id}}
        return {"closer": {"nodes": [node for node in self.succ if between(me.id, node.id, id_)][-1:]}}

    async def ask_owner(self, method, key, **fields):
        """Calls the owner of a key, retrying while the ring changes."""
        for _ in range(TRIES):
            try:
                owner = await self.lookup(id_of(key), self.me)
                reply = await call(owner, method, key=key, key_id=id_of(key), **fields)
                if reply.HasField("found") or reply.HasField("written"):
                    return reply, owner
            except grpc.RpcError as error:
                if error.code() == Code.INVALID_ARGUMENT:
                    raise
            await asyncio.sleep(ROUND_S)
        demand(False, f"key is on its way: {key}", Code.UNAVAILABLE)

    async def Put(self, request):
        until = int(time.time() * 1000) + request.ttl_ms if request.ttl_ms else 0
        write = {"value": request.value, "expires_at_ms": until, "operation": secrets.token_hex(9)}
        return {"owner": (await self.ask_owner("Write", request.key, **write))[1]}

    async def Get(self, request):
        reply, owner = await self.ask_owner("Read", request.key)
        record, found = reply.found.record, reply.found.HasField("record")
        return {"found": found, "value": record.value, "expires_at_ms": record.expires_at_ms, "owner": owner}

    async def Delete(self, request):
        reply, owner = await self.ask_owner("Write", request.key, deleted=True, operation=secrets.token_hex(9))
        return {"existed": reply.written.existed, "owner": owner}

    async def Lookup(self, request):
        return {"owner": await self.lookup(request.id, self.me)}

    def serves(self, id_):
        is_mine = self.start is not None and in_arc(self.start, id_, self.me.id)
        return is_mine and not (self.handoff and in_arc(self.handoff["start"], id_, self.handoff["end"]))

    async def Read(self, request):
        check(request)
        found = {"record": self.records.visible(request.key)}
        return {"found": found} if self.serves(request.key_id) else {"moved": {}}

    async def Write(self, request):
        check(request, request.value)
        if not self.serves(request.key_id):
            return {"moved": {}}
        held, existed = self.records.get(request.key), self.records.visible(request.key) is not None
        if held and request.operation and held.operation == request.operation:
            return {"written": {"version": held.version, "existed": existed}}  # A retry.
        version = pb.Version(wall_ms=max(int(time.time() * 1000), self.floor_ms), writer=self.me.id)
        if held and held.version.wall_ms >= version.wall_ms:
            version.wall_ms, version.counter = held.version.wall_ms, held.version.counter + 1
        fields = {field.name: value for field, value in request.ListFields()}
        self.records[request.key] = pb.StoredRecord(version=version, **fields)
        return {"written": {"version": version, "existed": existed}}

    async def BringHome(self, request):
        self.records.keep_newer(request.records)
        if self.handoff:
            self.returned.update(record.key for record in request.records)
        if request.range.whole:
            self.receive(getattr(request, "from"), request.range)

    def receive(self, sender, arc):
        """Handles the last call of a hand-off to this node."""
        if self.handoff and self.handoff["end"] == sender.id == arc.end:
            self.handoff = None  # The recipient is leaving. If each waited for the other's hand-off, neither would end.
        demand(self.handoff is None, f"a range is on its way from here: {self.me.address}", Code.UNAVAILABLE)
        if arc.end == (self.start or self.me.id):
            self.start = arc.start
        demand(self.serves(arc.end), f"range does not lie beside mine: {arc.end.hex()}", Code.FAILED_PRECONDITION)
        # This node may have taken over only the end of the range. But if the call is a repeat, the start has moved on.
        name = (sender.life, arc.start, arc.end)
        if name not in self.accepted and between(arc.start, self.start, arc.end):
            self.start = arc.start
        self.accepted.add(name)
        if arc.end == self.me.id:
            self.giver = sender.id


async def answer(node, method, request, context):
    """What gRPC calls: errors become statuses, and a node that is on no ring refuses calls."""
    response = "DataResponse" if method in ("Read", "Write") else f"{method}Response"
    try:
        demand(node.is_member or method == "Ping", f"node is not on the ring: {node.me.address}", Code.ABORTED)
        return getattr(pb, response)(**(await getattr(node, method)(request) or {}))
    except grpc.RpcError as error:
        await context.abort(error.code(), error.details())


async def main(listen="127.0.0.1:0", contact=""):
    server = grpc.aio.server(options=[("grpc.so_reuseport", 0)])
    port = server.add_insecure_port(listen)
    node = Node(listen.rpartition(":")[0] + f":{port}", contact)
    methods = {name: functools.partial(answer, node, name) for name in dir(node) if name[0].isupper()}
    services = SimpleNamespace(**methods)
    rpc.add_RingServicer_to_server(services, server)
    rpc.add_StorageServicer_to_server(services, server)
    await server.start()
    print(f"node {node.me.id.hex()} at {node.me.address}", flush=True)
    for one in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(one, setattr, node, "is_leaving", True)
    await node.live(contact)
    await server.stop(0)
    print("left")


asyncio.run(main(*sys.argv[1:3]))
