package etcd

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/whitewater-kv/whitewater/history"
)

// Single reads and writes are encoded by hand, following etcd's rpc.proto. They are measured most, and with reflection
// the encoding would take longer than the rest of the call.

func appendText(b []byte, number protowire.Number, text string) []byte {
	if text == "" {
		return b
	}
	return protowire.AppendString(protowire.AppendTag(b, number, protowire.BytesType), text)
}

func appendNumber(b []byte, number protowire.Number, value int64) []byte {
	if value == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, number, protowire.VarintType), uint64(value))
}

func appendFlag(b []byte, number protowire.Number, flag bool) []byte {
	return appendNumber(b, number, int64(protowire.EncodeBool(flag)))
}

// appendRange encodes a RangeRequest.
func appendRange(b []byte, r *history.Request) []byte {
	key, end := r.Key, r.End
	if key == "" && end == "\x00" {
		key = "\x00" // every key
	}
	b = appendText(b, 1, key)
	if r.Kind == history.Range {
		b = appendText(b, 2, end)
	}
	b = appendNumber(b, 3, r.Limit)
	b = appendNumber(b, 4, r.Revision)
	b = appendFlag(b, 7, r.Serializable)
	b = appendFlag(b, 8, r.KeysOnly)
	b = appendFlag(b, 9, r.CountOnly)
	if r.Options == nil {
		return b
	}
	order, target := sorting(*r.Options)
	b = appendNumber(b, 5, int64(order))
	b = appendNumber(b, 6, int64(target))
	for i, revision := range []int64{r.Options.MinMod, r.Options.MaxMod, r.Options.MinCreate, r.Options.MaxCreate} {
		b = appendNumber(b, protowire.Number(10+i), revision)
	}
	return b
}

// appendPut encodes a PutRequest.
func appendPut(b []byte, r *history.Request) []byte {
	b = appendText(b, 1, r.Key)
	b = appendText(b, 2, r.Value)
	b = appendNumber(b, 3, r.Lease)
	b = appendFlag(b, 4, !r.Option().NoPrev)
	b = appendFlag(b, 5, r.Kind == history.Append)
	return appendFlag(b, 6, r.Option().KeepLease)
}

// decodeRange decodes a RangeResponse.
func decodeRange(r *history.Request, result *history.Result, message []byte) error {
	return fields(message, func(tag uint64, value uint64, text []byte) error {
		switch tag {
		case 1<<3 | texts:
			return decodeHeader(&result.Header, text)
		case 2<<3 | texts:
			kv, err := decodeKV(r.Key, text)
			result.KVs = append(result.KVs, kv)
			return err
		case 3<<3 | numbers:
			result.More = r.Kind != history.Get && value != 0
		case 4<<3 | numbers:
			if r.Kind != history.Get {
				result.Count = int64(value)
			}
		}
		return nil
	})
}

// decodePut decodes a PutResponse.
func decodePut(r *history.Request, result *history.Result, message []byte) error {
	return fields(message, func(tag uint64, _ uint64, text []byte) error {
		switch tag {
		case 1<<3 | texts:
			return decodeHeader(&result.Header, text)
		case 2<<3 | texts:
			kv, err := decodeKV(r.Key, text)
			result.Prev = []history.KV{kv}
			return err
		}
		return nil
	})
}

func decodeHeader(h *history.Header, message []byte) error {
	return fields(message, func(tag uint64, value uint64, _ []byte) error {
		switch tag {
		case 1<<3 | numbers:
			h.Cluster = value
		case 2<<3 | numbers:
			h.Member = value
		case 3<<3 | numbers:
			h.Revision = int64(value)
		case 4<<3 | numbers:
			h.Term = value
		}
		return nil
	})
}

// decodeKV decodes a KeyValue. asked is the expected key, which is reused if it matches.
func decodeKV(asked string, message []byte) (kv history.KV, err error) {
	err = fields(message, func(tag uint64, value uint64, text []byte) error {
		switch tag {
		case 1<<3 | texts:
			kv.Key = asked
			if string(text) != asked {
				kv.Key = string(text)
			}
		case 2<<3 | numbers:
			kv.Create = int64(value)
		case 3<<3 | numbers:
			kv.Mod = int64(value)
		case 4<<3 | numbers:
			kv.Version = int64(value)
		case 5<<3 | texts:
			kv.Value = string(text)
		case 6<<3 | numbers:
			kv.Lease = int64(value)
		}
		return nil
	})
	return kv, err
}

var errWire = errors.New("the response is not a valid protobuf message")

// Field kinds. A tag consists of the field's number and kind; a known number with another kind is skipped.
const (
	numbers = uint64(protowire.VarintType)
	texts   = uint64(protowire.BytesType)
)

// fields calls each for every field of a message: with the value of a number, or the bytes of a text. Other kinds are
// skipped.
func fields(message []byte, each func(tag uint64, value uint64, text []byte) error) error {
	for len(message) > 0 {
		number, kind, n := protowire.ConsumeTag(message)
		if n < 0 {
			return errWire
		}
		message = message[n:]
		var value uint64
		var text []byte
		switch kind {
		case protowire.VarintType:
			value, n = protowire.ConsumeVarint(message)
		case protowire.BytesType:
			text, n = protowire.ConsumeBytes(message)
		default:
			n = protowire.ConsumeFieldValue(number, kind, message)
		}
		if n < 0 {
			return errWire
		}
		if err := each(protowire.EncodeTag(number, kind), value, text); err != nil {
			return err
		}
		message = message[n:]
	}
	return nil
}
