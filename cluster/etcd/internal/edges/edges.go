// Package edges makes requests for every method of etcd's API, with fields at their edges: zero, negative, largest, empty, longest, and
// repeated. It reads the API's descriptors, so no field is forgotten, and a new one is drawn as soon as the library has it.
//
// A request is a line of text, as package rpc reads it.
package edges

import (
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

var services = []protoreflect.FullName{
	"etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "etcdserverpb.Cluster", "etcdserverpb.Maintenance", "etcdserverpb.Auth",
	"v3lockpb.Lock", "v3electionpb.Election",
}

// Methods returns those of all services.
var Methods = sync.OnceValue(func() (all rpc.Methods) {
	for _, name := range services {
		if service, err := protoregistry.GlobalFiles.FindDescriptorByName(name); err == nil { // a test makes sure that all are there
			list := service.(protoreflect.ServiceDescriptor).Methods()
			for i := range list.Len() {
				all = append(all, list.Get(i))
			}
		}
	}
	return all
})

// Call is a request that is ready to be sent.
type Call struct{ rpc.Call }

// String returns the line for a call.
func (c Call) String() string {
	text := prototext.MarshalOptions{EmitASCII: true}.Format(c.Request)
	return strings.Join(append([]string{rpc.NameOf(c.Method)}, strings.Fields(text)...), " ") // the library adds spaces at random
}

// Parse reads a line.
func Parse(line string) (Call, error) {
	c, err := Methods().Parse(line)
	return Call{c}, err
}
