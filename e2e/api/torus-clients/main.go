// Calls Torus's service with stubs made by Go's official tools; prints what came back as JSON.
package main

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	pb "toruslab.test/client/protogen"
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	return value
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	channel := must(grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials())))
	defer channel.Close()
	ring := pb.NewChordServiceClient(channel)
	said := map[string]any{}
	said["ping"] = must(ring.Ping(ctx, &pb.PingRequest{Message: "x"})).Message
	info := must(ring.GetNodeInfo(ctx, &pb.GetNodeInfoRequest{})).Node
	said["id"] = hex.EncodeToString(info.Id)
	said["set"] = must(ring.Set(ctx, &pb.SetRequest{Key: "from-go", Value: []byte("v\x00")})).Success
	got := must(ring.Get(ctx, &pb.GetRequest{Key: "from-go"}))
	said["get"] = []any{got.Found, hex.EncodeToString(got.Value)}
	path := must(ring.LookupPath(ctx, &pb.LookupPathRequest{Key: "from-go"}))
	said["hops"] = int(path.Hops) == len(path.Path)-1
	owner := must(ring.FindSuccessor(ctx, &pb.FindSuccessorRequest{Id: path.KeyHash})).Successor
	said["owner"] = bytes.Equal(owner.Id, path.ResponsibleNode.Id)
	said["fingers"] = len(must(ring.GetFingerTable(ctx, &pb.GetFingerTableRequest{})).Entries)
	stored := must(ring.BulkStore(ctx, &pb.BulkStoreRequest{Items: map[string][]byte{"ab": []byte("1"), "cd": []byte("2")}}))
	said["bulk"] = stored.Count
	said["replica"] = string(must(ring.GetReplica(ctx, &pb.GetReplicaRequest{Key: "ab"})).Value)
	said["delete"] = must(ring.Delete(ctx, &pb.DeleteRequest{Key: "from-go"})).Success
	said["deleted"] = must(ring.Get(ctx, &pb.GetRequest{Key: "from-go"})).Found
	_, err := ring.Get(ctx, &pb.GetRequest{})
	said["empty_key"] = status.Code(err).String()
	fmt.Println(string(must(json.Marshal(said))))
}
