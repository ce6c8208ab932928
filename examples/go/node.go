// A member of a ring of Torus Lab with gRPC's own tools for Go. What each method must do stands in
// proto/own-node.proto, and why in docs/run/custom-nodes.md.
//
//	go run . 127.0.0.1:8450 [127.0.0.1:8440, a member of the ring to join]
package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	pb "toruslab.test/ownnode/toruslab"
)

const pause, callTime = 200 * time.Millisecond, time.Second
const tries, listLength, maxHops = 25, 8, 64
const leadMs = 2000 // How far a node's versions may be ahead of the clock.

// The node's state. Hold the lock to read or change it, and release the lock while waiting.
var (
	lock       sync.Mutex
	self, pred *pb.NodeRef
	succ       []*pb.NodeRef
	life       = random()
	member     bool
	start      []byte // This node serves (start, its id]; nil while it serves nothing.
	replaced   int    // Rounds in a row in which the successor served this range too.
	giver      []byte // It reports this node's range as its own until it has the reply to its last call.
	floorMs    uint64 // No new version is older than this.
	records    = map[string]*pb.StoredRecord{}
	accepted   = map[string]bool{} // The hand-offs to this node, to recognize one that is repeated.

	// The range being handed off. No node serves it until the recipient has answered.
	handoff   *pb.GivenRange
	recipient *pb.NodeRef
	returned  = map[string]bool{} // The keys that arrived meanwhile. A recipient that leaves does not send them twice.

	leaving, stop = signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	conns         = map[string]*grpc.ClientConn{}
)

// idOf hashes a text to a 20-byte id. Ids compare like big-endian numbers.
func idOf(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:20]
}

// between reports whether x is strictly inside the arc (a, b); if a = b, that is every id but a.
func between(a, x, b []byte) bool {
	afterA, beforeB, wraps := bytes.Compare(a, x) < 0, bytes.Compare(x, b) < 0, bytes.Compare(a, b) >= 0
	return afterA && beforeB || wraps && (afterA || beforeB)
}

func inArc(a, x, b []byte) bool { return between(a, x, b) || bytes.Equal(x, b) }
func random() string            { return fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64()) }
func nowMs() uint64             { return uint64(time.Now().UnixMilli()) }

func serves(id []byte) bool {
	return start != nil && inArc(start, id, self.Id) && (handoff == nil || !inArc(handoff.Start, id, handoff.End))
}

// takeOver serves a range without its records. They may still arrive, and must not outrank later writes.
func takeOver(from []byte) { start, floorMs = from, nowMs()+leadMs }

// ---- records by key; one that is held never changes, but is replaced

// visible is what a reader gets; nil when there is nothing.
func visible(key string) *pb.StoredRecord {
	one := records[key]
	if one == nil || one.Deleted || one.ExpiresAtMs > 0 && one.ExpiresAtMs <= nowMs() {
		return nil
	}
	return one
}

// order is a text that compares like the version.
func order(v *pb.Version) string {
	return fmt.Sprintf("%020d.%020d.%x", v.GetWallMs(), v.GetCounter(), v.GetWriter())
}

func keepNewer(list []*pb.StoredRecord) {
	for _, one := range list {
		if handoff != nil {
			returned[one.Key] = true
		}
		if order(one.Version) > order(records[one.Key].GetVersion()) {
			records[one.Key] = one
		}
	}
}

func within(start, end []byte) (found []*pb.StoredRecord) {
	for _, one := range records {
		if inArc(start, one.KeyId, end) {
			found = append(found, one)
		}
	}
	return found
}

// ---- calls: what goes wrong is a panic with a gRPC status, up to the next attempt

func attempt(work func()) (err error) {
	defer func() { err, _ = recover().(error) }()
	work()
	return nil
}

func must[T any](answer T, err error) T {
	if err != nil {
		panic(err)
	}
	return answer
}

func demand(met bool, code codes.Code, otherwise string, value any) {
	if !met {
		panic(status.Errorf(code, otherwise, value))
	}
}

// unlocked releases the lock while it waits.
func unlocked(wait func()) {
	lock.Unlock()
	defer lock.Lock()
	wait()
}

type peer struct {
	pb.RingClient
	pb.StorageClient
}

func to(node *pb.NodeRef) peer {
	conn, known := conns[node.GetAddress()]
	if !known {
		plain := grpc.WithTransportCredentials(insecure.NewCredentials())
		conn = must(grpc.NewClient("passthrough:///"+node.GetAddress(), plain))
		conns[node.GetAddress()] = conn
	}
	conn.ResetConnectBackoff() // Reconnect to a restarted node soon.
	return peer{pb.NewRingClient(conn), pb.NewStorageClient(conn)}
}

func call[A, B any](method func(context.Context, *A, ...grpc.CallOption) (*B, error), request *A) (answer *B) {
	ctx, cancel := context.WithTimeout(context.Background(), callTime)
	defer cancel()
	unlocked(func() { answer = must(method(ctx, request)) })
	return answer
}

func placeOf(node *pb.NodeRef) (place *pb.NeighboursResponse, err error) {
	err = attempt(func() { place = call(to(node).Neighbours, &pb.NeighboursRequest{}) })
	return place, err
}

// lookup finds the owner of an id iteratively.
func lookup(id []byte, at *pb.NodeRef) *pb.NodeRef {
	for range maxHops {
		reply := call(to(at).Route, &pb.RouteRequest{Id: id})
		if reply.Owner != nil {
			return reply.Owner.Owner
		}
		at = reply.Closer.Nodes[0]
	}
	panic(status.Errorf(codes.Unavailable, "no way to the owner: %x", id))
}

// callOwner calls the owner of a key, retrying while the ring changes.
func callOwner(key string, ask func(peer) *pb.DataResponse) (reply *pb.DataResponse, owner *pb.NodeRef) {
	for n := 1; ; n++ {
		err := attempt(func() {
			owner = lookup(idOf(key), self)
			reply = ask(to(owner))
			demand(reply.Found != nil || reply.Written != nil, codes.Unavailable, "key is on its way: %s", key)
		})
		if err == nil || n == tries || status.Code(err) == codes.InvalidArgument {
			return reply, must(owner, err)
		}
		unlocked(func() { time.Sleep(pause) })
	}
}

// write assigns an operation id, by which the owner recognizes a retry.
func write(r *pb.WriteRequest) (*pb.DataResponse, *pb.NodeRef) {
	r.KeyId, r.Operation = idOf(r.Key), random()
	return callOwner(r.Key, func(owner peer) *pb.DataResponse { return call(owner.Write, r) })
}

// ---- periodic maintenance

func round(contact string) {
	if !member { // Join just before the owner of this node's id, as that owner's predecessor sees it.
		after := must(placeOf(lookup(self.Id, &pb.NodeRef{Address: contact})))
		before := must(placeOf(after.Predecessor))
		follow(before.Successors)
		pred, member = before.Node, true
	}
	next := stabilize()
	isTheirs := next.ServedFrom != nil && between(next.ServedFrom, self.Id, next.Node.Id)
	if !isTheirs && bytes.Equal(giver, next.Node.Id) {
		giver = nil
	}
	if replaced++; start == nil || !isTheirs || bytes.Equal(giver, next.Node.Id) {
		replaced = 0
	}
	if handoff == nil {
		clear(returned)
	}
	switch {
	case handoff != nil: // Its recipient has not answered yet.
	case start != nil && between(start, pred.Id, self.Id):
		handoff, recipient = &pb.GivenRange{Start: start, End: pred.Id}, pred
	case leaving.Err() != nil && start != nil && succ[0] != self:
		handoff, recipient = &pb.GivenRange{Start: start, End: self.Id}, succ[0]
	case leaving.Err() != nil:
		member = false
	case replaced > 1: // One reply proves nothing: it may predate the range.
		start = nil // This node was replaced while it was away.
	case start == nil && !isTheirs && (bytes.Equal(next.ServedFrom, self.Id) || bytes.Equal(next.Node.Id, self.Id)):
		takeOver(pred.Id) // No other node serves it.
	}
	if handoff != nil {
		give()
	}
}

// give hands the range to its recipient, or learns that it stays here.
func give() {
	given, from := handoff, &pb.Party{Id: self.Id, Life: life}
	arc := within(given.Start, given.End)
	err := attempt(func() {
		for i := range arc { // One record per message stays within every size limit.
			call(to(recipient).BringHome, &pb.BringHomeRequest{From: from, Records: arc[i : i+1], Range: given})
		}
		whole := &pb.GivenRange{Start: given.Start, End: given.End, Whole: true}
		call(to(recipient).BringHome, &pb.BringHomeRequest{From: from, Range: whole})
		if handoff == nil {
			return // The recipient has left meanwhile, and returned the range.
		}
		for _, one := range arc {
			if !returned[one.Key] {
				delete(records, one.Key)
			}
		}
		start, member = given.End, !bytes.Equal(given.End, self.Id) // A node that has handed off its whole range has left.
	})
	if err == nil || status.Code(err) == codes.FailedPrecondition || isGone(recipient) {
		handoff = nil
	}
}

// receive handles the last call of a hand-off to this node.
func receive(from *pb.Party, given *pb.GivenRange) {
	if bytes.Equal(handoff.GetEnd(), from.GetId()) && bytes.Equal(given.End, from.GetId()) {
		handoff = nil // The recipient is leaving. If each waited for the other's hand-off, neither would end.
	}
	demand(handoff == nil, codes.Unavailable, "a range is on its way from here: %s", self.Address)
	if bytes.Equal(given.End, start) || start == nil && bytes.Equal(given.End, self.Id) {
		start = given.Start
	}
	demand(serves(given.End), codes.FailedPrecondition, "range does not lie beside mine: %x", given.End)
	// This node may have taken over only the end of the range. But if the call is a repeat, the start has moved on.
	name := fmt.Sprintf("%s %x %x", from.GetLife(), given.Start, given.End)
	if !accepted[name] && between(given.Start, start, given.End) {
		start = given.Start
	}
	accepted[name] = true
	if bytes.Equal(given.End, self.Id) {
		giver = from.GetId()
	}
}

// follow adopts another node's successor list, up to where it wraps around.
func follow(list []*pb.NodeRef) {
	succ = []*pb.NodeRef{self}
	for _, node := range list {
		if len(succ) <= listLength && node.Address != "" && between(succ[len(succ)-1].Id, node.Id, self.Id) {
			succ = append(succ, node)
		}
	}
	succ = succ[min(1, len(succ)-1):] // Alone, this node is its own successor.
}

// stabilize finds the successor, notifies it, and returns its neighbours. A lone node calls itself.
func stabilize() *pb.NeighboursResponse {
	place, err := placeOf(succ[0])
	if err != nil {
		follow(succ[1:])
		return stabilize()
	}
	if between(self.Id, place.Predecessor.Id, place.Node.Id) {
		nearer, _ := placeOf(place.Predecessor)
		place = cmp.Or(nearer, place)
	}
	follow(append([]*pb.NodeRef{place.Node}, place.Successors...))
	if start == nil || !bytes.Equal(place.Predecessor.Id, self.Id) {
		call(to(place.Node).Notify, &pb.NotifyRequest{Node: self, Life: life})
	}
	return place
}

// ---- what this node answers

// guarded answers in place of gRPC's own handlers: one request at a time, and only Ping while this node is on no ring.
func guarded(_ context.Context, request any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (reply any, err error) {
	lock.Lock()
	defer lock.Unlock()
	err = attempt(func() {
		_, ping := request.(*pb.PingRequest)
		demand(member || ping, codes.Aborted, "node is not on the ring: %s", self.Address)
		reply = answer(request)
	})
	return reply, err
}

func answer(request any) any {
	switch r := request.(type) {
	case *pb.PingRequest:
		return &pb.PingResponse{Node: self, Life: life}
	case *pb.NeighboursRequest:
		return &pb.NeighboursResponse{Node: self, Life: life, Predecessor: pred, Successors: succ, ServedFrom: start}
	case *pb.NotifyRequest:
		demand(len(r.Node.GetId()) == 20, codes.InvalidArgument, "id is not 20 bytes long: %x", r.Node.GetId())
		before, nearer := pred, between(pred.Id, r.Node.Id, self.Id)
		if nearer || !bytes.Equal(before.Id, r.Node.Id) && isGone(before) && pred == before {
			pred = r.Node
			if !nearer && bytes.Equal(start, before.Id) {
				takeOver(pred.Id) // No other node serves the dead node's range.
			}
		}
		return &pb.NotifyResponse{}
	case *pb.RouteRequest:
		demand(len(r.Id) == 20, codes.InvalidArgument, "id is not 20 bytes long: %x", r.Id)
		if inArc(pred.Id, r.Id, self.Id) {
			return &pb.RouteResponse{Owner: &pb.RouteOwner{Owner: self, Predecessor: pred.Id}}
		} else if inArc(self.Id, r.Id, succ[0].Id) {
			return &pb.RouteResponse{Owner: &pb.RouteOwner{Owner: succ[0], Predecessor: self.Id}}
		}
		closer := &pb.RouteCloser{}
		for _, node := range succ {
			if between(self.Id, node.Id, r.Id) {
				closer.Nodes = []*pb.NodeRef{node}
			}
		}
		return &pb.RouteResponse{Closer: closer}

	// Clients ask any node.
	case *pb.PutRequest:
		record := &pb.WriteRequest{Key: r.Key, Value: r.Value}
		if r.TtlMs > 0 {
			record.ExpiresAtMs = nowMs() + r.TtlMs
		}
		_, owner := write(record)
		return &pb.PutResponse{Owner: owner}
	case *pb.DeleteRequest:
		reply, owner := write(&pb.WriteRequest{Key: r.Key, Deleted: true})
		return &pb.DeleteResponse{Owner: owner, Existed: reply.Written.Existed}
	case *pb.GetRequest:
		read := &pb.ReadRequest{Key: r.Key, KeyId: idOf(r.Key)}
		reply, owner := callOwner(r.Key, func(owner peer) *pb.DataResponse { return call(owner.Read, read) })
		one := reply.Found.Record
		return &pb.GetResponse{Found: one != nil, Value: one.GetValue(), ExpiresAtMs: one.GetExpiresAtMs(), Owner: owner}
	case *pb.LookupRequest:
		return &pb.LookupResponse{Owner: lookup(r.Id, self)}

	// Nodes ask the owner itself.
	case *pb.ReadRequest:
		check(r.Key, r.KeyId, nil)
		if !serves(r.KeyId) {
			return &pb.DataResponse{Moved: &pb.DataMoved{}}
		}
		return &pb.DataResponse{Found: &pb.DataFound{Record: visible(r.Key)}}
	case *pb.WriteRequest:
		check(r.Key, r.KeyId, r.Value)
		if !serves(r.KeyId) {
			return &pb.DataResponse{Moved: &pb.DataMoved{}}
		}
		v, existed := records[r.Key].GetVersion(), visible(r.Key) != nil
		if r.Operation == "" || r.Operation != records[r.Key].GetOperation() { // Else it is a retry.
			v = &pb.Version{WallMs: max(nowMs(), floorMs, v.GetWallMs()), Counter: v.GetCounter() + 1, Writer: self.Id}
			one := &pb.StoredRecord{KeyId: r.KeyId, Key: r.Key, Value: r.Value, Version: v, Operation: r.Operation}
			one.Deleted, one.ExpiresAtMs = r.Deleted, r.ExpiresAtMs
			records[r.Key] = one
		}
		return &pb.DataResponse{Written: &pb.DataWritten{Version: v, Existed: existed}}
	case *pb.BringHomeRequest:
		keepNewer(r.Records)
		if r.Range.GetWhole() {
			receive(r.From, r.Range)
		}
		return &pb.BringHomeResponse{}
	}
	panic(status.Errorf(codes.Unimplemented, "request unknown: %T", request))
}

func check(key string, id, value []byte) {
	demand(len(key) > 0 && len(key) <= 1024, codes.InvalidArgument, "key is not 1 to 1024 bytes long: %d", len(key))
	demand(len(value) <= 1<<20, codes.InvalidArgument, "value is longer than 1 MiB: %d", len(value))
	demand(bytes.Equal(idOf(key), id), codes.InvalidArgument, "id is not the hash of its key: %x", id)
}

// isGone reports whether the connection is refused or the node says that it is off the ring. Silence proves nothing.
func isGone(node *pb.NodeRef) bool {
	place, err := placeOf(node)
	off := status.Code(err) == codes.Aborted || strings.Contains(fmt.Sprint(err), "connection refused")
	return off || err == nil && !bytes.Equal(place.Node.GetId(), node.Id)
}

func main() {
	args := append(os.Args[1:], "", "")
	listener := must(net.Listen("tcp", args[0]))
	address, contact := listener.Addr().String(), args[1]
	self = &pb.NodeRef{Id: idOf(address), Address: address}
	pred, succ, member = self, []*pb.NodeRef{self}, contact == ""
	if member {
		start = self.Id
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(guarded))
	pb.RegisterRingServer(server, pb.UnimplementedRingServer{})
	pb.RegisterStorageServer(server, pb.UnimplementedStorageServer{})
	go server.Serve(listener)
	fmt.Printf("node %x at %s\n", self.Id, address)
	context.AfterFunc(leaving, stop) // A second signal ends it at once.
	lock.Lock()
	for member || leaving.Err() == nil {
		if err := attempt(func() { round(contact) }); err != nil {
			log.Printf("to be tried again: %v", err)
		}
		unlocked(func() { time.Sleep(pause) })
	}
	fmt.Println("left")
}
