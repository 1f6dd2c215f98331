// Package edges makes requests for every method of etcd's API, with fields at their edges: zero, negative, largest, empty, longest, and
// repeated. It reads the API's descriptors, so no field is forgotten, and a new one is drawn as soon as the library has it.
//
// A request is a line of text, such as `KV.Put key:"~e/a" lease:-1`, whose message is in the text format of protocol buffers. A string that
// ends like "x*70000" has its last character that many times.
package edges

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

var services = []protoreflect.FullName{
	"etcdserverpb.KV", "etcdserverpb.Watch", "etcdserverpb.Lease", "etcdserverpb.Cluster", "etcdserverpb.Maintenance", "etcdserverpb.Auth",
	"v3lockpb.Lock", "v3electionpb.Election",
}

var methods = sync.OnceValue(func() (all []protoreflect.MethodDescriptor) {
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

func nameOf(m protoreflect.MethodDescriptor) string {
	return fmt.Sprint(m.Parent().Name(), ".", m.Name())
}

// Call is a request that is ready to be sent.
type Call struct {
	Method  protoreflect.MethodDescriptor
	Request proto.Message
}

// Path returns the name of its method in gRPC.
func (c Call) Path() string {
	return fmt.Sprint("/", c.Method.Parent().FullName(), "/", c.Method.Name())
}

// Answer returns an empty response.
func (c Call) Answer() proto.Message { return blank(c.Method.Output()).Interface() }

func blank(d protoreflect.MessageDescriptor) protoreflect.Message {
	t, _ := protoregistry.GlobalTypes.FindMessageByName(d.FullName()) // it was registered with its descriptor
	return t.New()
}

// String returns the line for a call.
func (c Call) String() string {
	text := prototext.MarshalOptions{EmitASCII: true}.Format(c.Request)
	return strings.Join(append([]string{nameOf(c.Method)}, strings.Fields(text)...), " ") // the library adds spaces at random
}

// Parse reads a line.
func Parse(line string) (Call, error) {
	name, text, _ := strings.Cut(line, " ")
	i := slices.IndexFunc(methods(), func(m protoreflect.MethodDescriptor) bool { return nameOf(m) == name })
	if i < 0 {
		return Call{}, fmt.Errorf("unknown method %q; expected a service and a method of etcd's API, such as KV.Put", name)
	}
	c := Call{methods()[i], blank(methods()[i].Input()).Interface()}
	if err := prototext.Unmarshal([]byte(text), c.Request); err != nil {
		return Call{}, fmt.Errorf("the request of %s: %w", name, err)
	}
	room := mostRepeated
	if expand(c.Request.ProtoReflect(), &room); room < 0 {
		return Call{}, fmt.Errorf("the request of %s repeats too many characters; at most %d are allowed", name, mostRepeated)
	}
	return c, nil
}

// mostRepeated is how many characters the repetitions of one request may stand for.
const mostRepeated = 16 << 20

var repetition = regexp.MustCompile(`(?s)^(.*)(\w)\*([1-9]\d*)$`)

// expanded takes what it adds from room, which is negative if that isn't enough.
func expanded(text string, room *int) string {
	parts := repetition.FindStringSubmatch(text)
	if parts == nil {
		return text
	}
	n, _ := strconv.Atoi(parts[3]) // the largest int if it is too large
	if *room = max(*room-min(n, mostRepeated+1), -1); *room < 0 {
		return ""
	}
	return parts[1] + strings.Repeat(parts[2], n)
}

func expand(m protoreflect.Message, room *int) {
	one := func(f protoreflect.FieldDescriptor, v protoreflect.Value) protoreflect.Value {
		switch f.Kind() {
		case protoreflect.StringKind:
			return protoreflect.ValueOfString(expanded(v.String(), room))
		case protoreflect.BytesKind:
			return protoreflect.ValueOfBytes([]byte(expanded(string(v.Bytes()), room)))
		case protoreflect.MessageKind:
			expand(v.Message(), room)
		}
		return v
	}
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if !f.IsList() {
			m.Set(f, one(f, v))
			return true
		}
		for i := range v.List().Len() {
			v.List().Set(i, one(f, v.List().Get(i)))
		}
		return true
	})
}
