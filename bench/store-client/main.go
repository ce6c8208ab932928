// Command store-client sends puts or gets to a Torus Lab ring or an etcd cluster and prints the result as JSON.
//
// Both systems get the same load: unary gRPC calls, one connection per endpoint, endpoints in rotation, a deadline on
// every call, and each system's default consistency, which is linearizable.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
)

const (
	keys       = 5000
	valueBytes = 100
	timeout    = 5 * time.Second
)

// In both systems the key is field 1 of a request, and the value is field 2.
var methods = map[string]string{
	"torus-lab put": "/toruslab.Storage/Put",
	"torus-lab get": "/toruslab.Storage/Get",
	"etcd put":      "/etcdserverpb.KV/Put",
	"etcd get":      "/etcdserverpb.KV/Range",
}

// rawCodec passes encoded messages through, so the client needs no generated code.
type rawCodec struct{}

func (rawCodec) Name() string                  { return "proto" }
func (rawCodec) Marshal(v any) ([]byte, error) { return v.([]byte), nil }
func (rawCodec) Unmarshal(data []byte, v any) error {
	*v.(*[]byte) = data
	return nil
}

func field(message []byte, number protowire.Number, data []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(message, number, protowire.BytesType), data)
}

func valueOf(key string) []byte {
	return fmt.Appendf(nil, "%-*s", valueBytes, "value of "+key)
}

// request makes call number i. A get must return the value that a put of the same key writes.
func request(conn *grpc.ClientConn, method string, isPut bool, i int64) error {
	key := fmt.Sprintf("key-%d", i%keys)
	message := field(nil, 1, []byte(key))
	if isPut {
		message = field(message, 2, valueOf(key))
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var reply []byte
	if err := conn.Invoke(ctx, method, message, &reply); err != nil {
		return fmt.Errorf("%s failed for %s: %w", method, key, err)
	}
	if !isPut && !bytes.Contains(reply, valueOf(key)) {
		return fmt.Errorf("%s did not return the value of %s", method, key)
	}
	return nil
}

func main() {
	system := flag.String("system", "torus-lab", "torus-lab or etcd")
	op := flag.String("op", "put", "put or get")
	endpoints := flag.String("endpoints", "", "host:port,host:port,...")
	inFlight := flag.Int("in-flight", 1, "concurrent requests")
	duration := flag.Duration("duration", time.Second, "minimum duration of the load")
	fill := flag.Bool("fill", false, "continue until every key has been requested")
	flag.Parse()
	log.SetFlags(0)
	method, ok := methods[*system+" "+*op]
	if !ok {
		log.Fatalf("unknown system or operation: %s %s", *system, *op)
	}
	// The client shares the CPUs with the servers, so it trades memory for fewer collections.
	debug.SetGCPercent(1000)

	var conns []*grpc.ClientConn
	for _, endpoint := range strings.Split(*endpoints, ",") {
		conn, err := grpc.NewClient("passthrough:///"+endpoint, grpc.WithNoProxy(),
			grpc.WithTransportCredentials(insecure.NewCredentials()),
			grpc.WithDefaultCallOptions(grpc.ForceCodec(rawCodec{})))
		if err != nil {
			log.Fatal(err)
		}
		conns = append(conns, conn)
	}

	var requests atomic.Int64
	var workers sync.WaitGroup
	start := time.Now()
	for range *inFlight {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for time.Since(start) < *duration || (*fill && requests.Load() < keys) {
				i := requests.Add(1)
				if err := request(conns[i%int64(len(conns))], method, *op == "put", i); err != nil {
					log.Fatal(err)
				}
			}
		}()
	}
	workers.Wait()
	result := map[string]any{"requests": requests.Load(), "seconds": time.Since(start).Seconds()}
	if err := json.NewEncoder(os.Stdout).Encode(result); err != nil {
		log.Fatal(err)
	}
}
