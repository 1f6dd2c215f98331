package grpc

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/descriptorpb"
)

func TestResponsesHaveLimitedItems(t *testing.T) {
	of := new(descriptorpb.SourceCodeInfo).ProtoReflect().Descriptor() // a list of messages, each with a packed list
	first := func(content []byte) []byte { return protowire.AppendBytes([]byte{0x0a}, content) }
	if text, err := responseJSON(of, first(first([]byte{1, 2}))); err != nil || !bytes.Contains(text, []byte(`"path":[1,2]`)) {
		t.Errorf("got %s, %v", text, err)
	}
	for name, wire := range map[string][]byte{"messages": bytes.Repeat(first(nil), 1<<18), "numbers": first(first(make([]byte, 1<<18)))} {
		var err error
		allocations := testing.AllocsPerRun(1, func() { _, err = responseJSON(of, wire) })
		if err == nil || allocations > 1000 {
			t.Errorf("%s: got %v after %v allocations", name, err, allocations)
		}
	}
}
