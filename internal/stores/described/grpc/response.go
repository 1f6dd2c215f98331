//go:build !whitewater_nogrpc

package grpc

import (
	"encoding/json"
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// responseJSON converts a message from the wire format, unless it has too many items.
func responseJSON(of protoreflect.MessageDescriptor, wire []byte) ([]byte, error) {
	var items described.Items
	if err := countItems(of, wire, &items, 0); err != nil {
		return nil, err
	}
	message := dynamicpb.NewMessage(of)
	if err := proto.Unmarshal(wire, message); err != nil {
		return nil, err
	}
	return json.Marshal(toJSON(message, &items))
}

// maxDepth limits how deeply messages are nested.
const maxDepth = 100

// countItems counts a message's items without allocating them. Fields that aren't on the wire count, too, because toJSON adds them.
func countItems(of protoreflect.MessageDescriptor, wire []byte, items *described.Items, depth int) error {
	if depth > maxDepth {
		return errors.New("the response is nested too deeply")
	}
	err := items.Add(1 + of.Fields().Len())
	for err == nil && len(wire) > 0 {
		number, kind, size := protowire.ConsumeField(wire)
		if size < 0 {
			return protowire.ParseError(size)
		}
		_, _, tagSize := protowire.ConsumeTag(wire)
		var content []byte
		switch kind {
		case protowire.BytesType:
			content, _ = protowire.ConsumeBytes(wire[tagSize:])
		case protowire.StartGroupType:
			content, _ = protowire.ConsumeGroup(number, wire[tagSize:])
		}
		switch field := of.Fields().ByNumber(number); {
		case field == nil:
		case field.Message() != nil:
			err = countItems(field.Message(), content, items, depth+1)
		case field.Kind() == protoreflect.StringKind, field.Kind() == protoreflect.BytesKind:
			err = items.Add(1)
		default: // a packed list has at most one number per byte
			err = items.Add(max(1, len(content)))
		}
		wire = wire[size:]
	}
	return err
}
