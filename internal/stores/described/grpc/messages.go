//go:build !whitewater_nogrpc

package grpc

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// fromJSON reads a message in protobuf's JSON, except that bytes aren't in base64.
func fromJSON(of protoreflect.MessageDescriptor, text string) (proto.Message, error) {
	var object map[string]any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&object); err != nil {
		return nil, err
	}
	markBytes(of, object)
	standard, _ := json.Marshal(object) // it was JSON before
	message := dynamicpb.NewMessage(of)
	if err := protojson.Unmarshal(standard, message); err != nil {
		var names []string
		for i := range of.Fields().Len() {
			names = append(names, string(of.Fields().Get(i).Name()))
		}
		return nil, fmt.Errorf("%w; %s has the fields %s", err, of.Name(), strings.Join(names, ", "))
	}
	return message, nil
}

// markBytes turns the strings of fields with bytes into []byte, which package json writes in base64.
func markBytes(of protoreflect.MessageDescriptor, object map[string]any) {
	for name, value := range object {
		field := of.Fields().ByTextName(name)
		if field == nil {
			field = of.Fields().ByJSONName(name)
		}
		if of.IsMapEntry() {
			field = of.Fields().ByName("value")
		}
		if field != nil {
			object[name] = marked(field, value)
		}
	}
}

func marked(field protoreflect.FieldDescriptor, value any) any {
	switch value := value.(type) {
	case string:
		if field.Kind() == protoreflect.BytesKind {
			return []byte(value)
		}
	case []any:
		for i := range value {
			value[i] = marked(field, value[i])
		}
	case map[string]any:
		if field.Message() != nil {
			markBytes(field.Message(), value)
		}
	}
	return value
}

// toJSON has the names of the .proto file, and also fields that are zero, so that conditions can ask for false.
func toJSON(message protoreflect.Message, items *described.Items) map[string]any {
	object, fields := map[string]any{}, message.Descriptor().Fields()
	for i := range fields.Len() {
		field := fields.Get(i)
		switch value, name := message.Get(field), string(field.Name()); {
		case field.HasPresence() && !message.Has(field):
		case field.IsList():
			list := []any{}
			for i := range value.List().Len() {
				list = append(list, single(field, value.List().Get(i), items))
			}
			object[name] = list
		case field.IsMap():
			entries := map[string]any{}
			for key, entry := range value.Map().Range {
				entries[items.Text(key.String())] = single(field.MapValue(), entry, items)
			}
			object[name] = entries
		default:
			object[name] = single(field, value, items)
		}
	}
	return object
}

func single(field protoreflect.FieldDescriptor, value protoreflect.Value, items *described.Items) any {
	switch field.Kind() {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return toJSON(value.Message(), items)
	case protoreflect.BytesKind:
		return items.Text(string(value.Bytes()))
	case protoreflect.StringKind:
		return items.Text(value.String())
	case protoreflect.EnumKind:
		if known := field.Enum().Values().ByNumber(value.Enum()); known != nil {
			return string(known.Name())
		}
	}
	return value.Interface()
}
