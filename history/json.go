package history

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strconv"
	"unicode/utf8"
)

// AppendRecord appends the record as one line of JSON, with its newline. An operation has two lines, of type invoke and
// of type ok, fail or info, each whole in itself.
func AppendRecord(b []byte, r Record) []byte {
	switch {
	case r.Call != nil:
		b = appendOp(b, r.Call, "invoke")
	case r.Return != nil:
		b = appendOp(b, r.Return, types[min(r.Return.Result.Outcome, Fail)])
	case r.Watch != nil:
		b = appendMembers(append(b, `{"type":"watch"`...), r.Watch, watchFields.members)
	case r.Response != nil:
		b = strconv.AppendInt(append(b, `{"type":"response","watch":`...), int64(r.WatchID), 10)
		b = appendMembers(b, r.Response, responseFields.members)
	case r.Fault != nil:
		b = appendText(b, `{"type":"info","process":"nemesis","f":`, r.Fault.Name)
		if r.Fault.Start != 0 {
			b = strconv.AppendInt(append(b, `,"time":`...), int64(r.Fault.Start), 10)
		}
		b = appendValue(b, `,"fault":`, r.Fault)
	case r.Status != nil:
		b = appendValue(b, `{"type":"status","status":`, r.Status)
	case r.Evidence != nil:
		b = appendValue(b, `{"type":"evidence","evidence":`, r.Evidence)
	case r.Log != nil:
		b = appendLog(append(b, `{"type":"log","evidence":`...), r.Log)
	case r.Meta != nil:
		b = appendValue(b, `{"type":"meta","meta":`, r.Meta)
	default:
		return b
	}
	return append(b, "}\n"...)
}

// types are Jepsen's words for outcomes.
var types = [...]string{Unknown: "info", OK: "ok", Fail: "fail"}

func appendOp(b []byte, op *Op, kind string) []byte {
	b = append(b, `{"index":`...)
	b = strconv.AppendInt(b, int64(op.ID), 10)
	b = append(b, `,"type":"`...)
	b = append(b, kind...)
	b = append(b, `","process":`...)
	b = strconv.AppendInt(b, int64(op.Process), 10)
	b = append(b, ',')
	b = appendRequest(b, &op.Request)
	time := op.Call
	if kind != "invoke" {
		time = op.Return
		b = appendResult(b, &op.Request, &op.Result)
	}
	b = append(b, `,"time":`...)
	b = strconv.AppendInt(b, int64(time), 10)
	if kind != "invoke" {
		b = append(b, `,"call":`...)
		b = strconv.AppendInt(b, int64(op.Call), 10)
	}
	if op.Due != op.Call {
		b = append(b, `,"due":`...)
		b = strconv.AppendInt(b, int64(op.Due), 10)
	}
	if op.Stage != Load {
		b = appendText(b, `,"stage":`, op.Stage.String())
	}
	b = appendText(b, `,"node":`, string(op.Node))
	if op.Workload != 0 {
		b = strconv.AppendInt(append(b, `,"workload":`...), int64(op.Workload), 10)
	}
	return b
}

// appendRequest appends the request's members, without braces.
func appendRequest(b []byte, r *Request) []byte {
	b = append(b, `"f":"`...)
	b = append(b, r.Kind.Function()...)
	b = append(b, '"')
	return appendMembers(b, r, requestFields.members)
}

// appendOperands appends what a request writes. A get has none, because its "value" is what was read.
func appendOperands(b []byte, prefix string, r *Request) []byte {
	switch {
	case r.Kind == CAS:
		b = appendText(append(b, prefix...), "[", r.Expect)
		return append(appendText(b, ",", r.Value), ']')
	case r.Kind == Put, r.Kind != Get && r.Value != "":
		return appendText(b, prefix, r.Value)
	}
	return b
}

// appendResult appends the result's members, each with its comma. A get's answer is its value; null if there is none.
func appendResult(b []byte, req *Request, r *Result) []byte {
	members := resultFields.members
	switch read := req.Kind == Get && r.Outcome == OK; {
	case read && len(r.KVs) == 0:
		b = append(b, `,"value":null`...)
	case read && len(r.KVs) == 1 && r.KVs[0].Key == req.Key && r.KVs[0].Lease == 0:
		b = appendMembers(b, &r.KVs[0], pairFields.members[1:]) // without the key
		members = members[1:]
	}
	return appendMembers(b, r, members)
}

// appendAnswer appends one answer of a transaction. An outcome that is not set is left out. The request is not beside its answer in the
// line, so a get has no short form.
func appendAnswer(b []byte, r *Result) []byte {
	start := len(b)
	if r.Outcome != Unknown {
		b = appendText(b, `,"type":`, types[min(r.Outcome, Fail)])
	}
	return enclose(appendMembers(b, r, resultFields.members), start)
}

func appendPair(b []byte, kv *KV) []byte { return appendObject(b, kv, pairFields) }

func appendEvent(b []byte, e *Event) []byte {
	name := `{"put":`
	if e.Delete {
		name = `{"delete":`
	}
	b = appendPair(append(b, name...), &e.KV)
	if e.Prev != nil {
		b = appendPair(append(b, `,"prev":`...), e.Prev)
	}
	return append(b, '}')
}

// appendText appends a string. Bytes that are no UTF-8 cannot be in JSON: they become {"base64":"…"}.
func appendText(b []byte, name, text string) []byte {
	b = append(b, name...)
	if quoted := append(append(b, '"'), text...); printable(quoted[len(b)+1:]) {
		return append(quoted, '"')
	}
	if !utf8.ValidString(text) {
		b = append(b, `{"base64":"`...)
		b = base64.StdEncoding.AppendEncode(b, []byte(text))
		return append(b, `"}`...)
	}
	b = append(b, '"')
	from := 0
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c == '"' || c == '\\' || c == 0x7f {
			b = append(b, text[from:i]...)
			from = i + 1
			if c == '"' || c == '\\' {
				b = append(b, '\\', c)
			} else {
				b = append(b, '\\', 'u', '0', '0', hex[c>>4], hex[c&15])
			}
		}
	}
	return append(append(b, text[from:]...), '"')
}

// printable reports whether a string is ASCII that needs no escapes, as nearly all are. It looks at eight bytes at once, like plainBytes.
func printable(text []byte) bool {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	for ; len(text) >= 8; text = text[8:] {
		x := binary.LittleEndian.Uint64(text)
		quote, slash := x^'"'*ones, x^'\\'*ones
		if ((quote-ones)|(slash-ones)|(x-' '*ones)|(x+ones)|x)&high != 0 {
			return false
		}
	}
	for _, c := range text {
		if c < ' ' || c == '"' || c == '\\' || c >= 0x7f {
			return false
		}
	}
	return true
}

const hex = "0123456789abcdef"

// appendValue appends what encoding/json makes of the value: for records that are few.
func appendValue[T any](b []byte, name string, value *T) []byte {
	data, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("history: %T always has a JSON form: %v", value, err))
	}
	return append(append(b, name...), data...)
}
