"""Calls all 22 methods of Torus's service with stubs made by Python's official tools; prints what came back as JSON."""
import json
import sys

import grpc
import torus_pb2 as pb
import torus_pb2_grpc as stubs

address = sys.argv[1]
host, port = address.split(":")
key = "from-python"

with grpc.insecure_channel(address) as channel:
    ring = stubs.ChordServiceStub(channel)
    said = {}
    said["ping"] = ring.Ping(pb.PingRequest(message="x")).message
    info = ring.GetNodeInfo(pb.GetNodeInfoRequest()).node
    said["id"] = info.id.hex()
    said["successor"] = ring.GetSuccessorList(pb.GetSuccessorListRequest()).successors[0].id.hex()
    said["predecessor"] = ring.GetPredecessor(pb.GetPredecessorRequest()).predecessor.id.hex()
    said["set"] = ring.Set(pb.SetRequest(key=key, value=b"v\x00", ttl_seconds=3600)).success
    got = ring.Get(pb.GetRequest(key=key))
    said["get"] = [got.found, got.value.hex()]
    path = ring.LookupPath(pb.LookupPathRequest(key=key))
    said["hash"] = path.key_hash.hex()
    said["hops"] = path.hops == len(path.path) - 1
    owner = path.responsible_node
    said["owner"] = ring.FindSuccessor(pb.FindSuccessorRequest(id=path.key_hash)).successor.id == owner.id
    with_path = ring.FindSuccessorWithPath(pb.FindSuccessorWithPathRequest(id=path.key_hash))
    said["with_path"] = with_path.path[0].id == info.id
    said["next_to_itself"] = ring.FindSuccessor(pb.FindSuccessorRequest(id=info.id)).successor.id != info.id
    said["closest"] = len(ring.ClosestPrecedingFinger(pb.ClosestPrecedingFingerRequest(id=path.key_hash)).node.id) > 0
    said["fingers"] = len(ring.GetFingerTable(pb.GetFingerTableRequest()).entries)
    with grpc.insecure_channel(f"{owner.host}:{owner.port}") as at_owner:
        holder = stubs.ChordServiceStub(at_owner)
        everything = {"start_id": owner.id, "end_id": owner.id}
        moved = holder.TransferKeys(pb.TransferKeysRequest(**everything))
        mine = [pair for pair in moved.keys if pair.key == path.key_hash.hex().lstrip("0")]
        said["transfer"] = [len(mine), 3500 < mine[0].ttl_seconds <= 3600]
        gone = holder.DeleteTransferredKeys(pb.DeleteTransferredKeysRequest(**everything))
        said["transferred"] = [gone.success, gone.count >= 1]
    said["set_replica"] = ring.SetReplica(pb.SetReplicaRequest(key="00ab", value=b"copy")).success
    said["get_replica"] = ring.GetReplica(pb.GetReplicaRequest(key="ab")).value.decode()
    ring.DeleteReplica(pb.DeleteReplicaRequest(key="ab"))
    said["no_replica"] = ring.GetReplica(pb.GetReplicaRequest(key="ab")).found
    bulk = ring.BulkStore(pb.BulkStoreRequest(items={"cd": b"1", "no id": b"2"}))
    said["bulk"] = [bulk.success, bulk.count, "no id" in bulk.error]
    said["delete"] = [ring.Delete(pb.DeleteRequest(key=key)).success, ring.Delete(pb.DeleteRequest(key=key)).success]
    said["deleted"] = ring.Get(pb.GetRequest(key=key)).found

    def refusal(call):
        try:
            call()
            return "none"
        except grpc.RpcError as error:
            return error.code().name

    nobody = pb.Node(id=b"\x01", host="127.0.0.1", port=1)
    said["notify"] = refusal(lambda: ring.Notify(pb.NotifyRequest(node=nobody)))
    said["empty_key"] = refusal(lambda: ring.Set(pb.SetRequest(key="", value=b"v")))
    said["leaving"] = [
        ring.NotifyNodeLeaving(pb.NotifyNodeLeavingRequest(leaving_node=nobody)).success,
        ring.NotifyPredecessorLeaving(pb.NotifyPredecessorLeavingRequest(new_successor=nobody)).success,
        ring.NotifySuccessorLeaving(pb.NotifySuccessorLeavingRequest(new_predecessor=nobody)).success,
    ]
print(json.dumps(said))
