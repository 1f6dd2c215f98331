// Package rpc lets programs use any gRPC API that has descriptors: it makes up requests, sends them, keeps streams open
// across steps, and turns messages into answers.
//
// A request is a line of text, such as `KV.Put key:"a" lease:-1`, whose message is in the text format of protocol buffers.
// A string that ends like "x*70000" has its last character that many times.
package rpc

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"
)

// Methods are those of an API.
type Methods []protoreflect.MethodDescriptor

// NameOf returns the name of a method in requests: "KV.Put".
func NameOf(m protoreflect.MethodDescriptor) string {
	return fmt.Sprint(m.Parent().Name(), ".", m.Name())
}

// Find returns the method with a name, or nil.
func (all Methods) Find(name string) protoreflect.MethodDescriptor {
	if i := slices.IndexFunc(all, func(m protoreflect.MethodDescriptor) bool { return NameOf(m) == name }); i >= 0 {
		return all[i]
	}
	return nil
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
func (c Call) Answer() proto.Message { return Blank(c.Method.Output()).Interface() }

// Blank returns an empty message. It has the generated type if the descriptor is that type's.
func Blank(d protoreflect.MessageDescriptor) protoreflect.Message {
	if t, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName()); err == nil && t.Descriptor() == d {
		return t.New()
	}
	return dynamicpb.NewMessage(d)
}

// Parse reads a line.
func (all Methods) Parse(line string) (Call, error) {
	name, text, _ := strings.Cut(line, " ")
	method := all.Find(name)
	if method == nil {
		return Call{}, fmt.Errorf("unknown method %q; expected a service and a method of the store's API, such as %s", name, NameOf(all[0]))
	}
	c := Call{method, Blank(method.Input()).Interface()}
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
		if f.IsMap() {
			return true
		}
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
