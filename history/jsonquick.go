package history

import (
	"bytes"
	"encoding/binary"
	"math/bits"
	"time"
	"unicode/utf8"
)

// quickParser is the fast path for the lines that a benchmark has millions of: acknowledged gets and puts, exactly as AppendRecord writes
// them. It reports no errors. Whatever it doesn't expect is left to jsonScanner, which defines the format.
//
// Its operations share their strings, their Said, and the KVs of gets, so they must not be changed.
type quickParser struct {
	padding *Padding // nil = the lines are complete
	pairs   recentPairs
	said    [2]*Said // the last one of a Get, and of a Put
	nodes   []NodeID

	rest   []byte // of the line
	failed bool
}

// parse returns nil if the line isn't one for the fast path.
func (q *quickParser) parse(line []byte) *Op {
	q.rest, q.failed = line, false
	q.expect(`{"index":`)
	id := q.number()
	q.expect(`,"type":"ok","process":`)
	if q.failed {
		return nil
	}
	process := q.number()
	read := q.skip(`,"f":"read","key":"`)
	if !read {
		q.expect(`,"f":"write","key":"`)
	}
	if q.failed {
		return nil
	}
	op := &Op{}
	op.ID, op.Process, op.Result.Outcome = int(id), Process(process), OK
	if read {
		q.get(op)
	} else {
		q.put(op)
	}
	q.result(op)
	q.times(op)
	op.Stage = q.stage()
	q.expect(`,"node":"`)
	op.Node = q.node()
	workload := q.member(`,"workload":`)
	if q.failed || string(q.rest) != "}" || !isWorkloadNumber(workload) {
		return nil
	}
	op.Workload = WorkloadNumber(workload)
	return op
}

func (q *quickParser) get(op *Op) {
	pair := q.key()
	op.Request.Kind, op.Request.Key = Get, pair.key
	op.Request.Serializable = q.skip(`,"serializable":true`)
	op.Request.Step = q.skip(`,"step":true`)
	found := q.skip(`,"value":"`)
	if !found {
		q.expect(`,"value":null`)
		return
	}
	read := KV{Key: pair.key, Value: q.value(pair)}
	if q.has(`,"create":`) {
		read.Create = q.member(`,"create":`)
		read.Mod = q.member(`,"mod":`)
		read.Version = q.member(`,"version":`)
	}
	op.Result.KVs = pair.list(read)
}

func (q *quickParser) put(op *Op) {
	pair := q.key()
	q.expect(`,"value":"`)
	op.Request.Kind, op.Request.Key, op.Request.Value = Put, pair.key, q.value(pair)
}

func (q *quickParser) result(op *Op) {
	r := &op.Result
	if q.has(`,"rev":`) {
		r.Header.Revision = q.member(`,"rev":`)
		r.Header.Member = q.unsignedMember(`,"member":`)
		r.Header.Cluster = q.unsignedMember(`,"cluster":`)
		r.Header.Term = q.unsignedMember(`,"term":`)
	}
	if q.has(`,"by":"`) {
		q.expect(`,"by":"`)
		r.By = q.node()
	}
	said := q.skip(`,"said":{"answer":"`)
	if said {
		last, answer := &q.said[op.Request.Kind], q.text()
		if *last == nil || (*last).Answer != string(answer) {
			*last = &Said{Answer: q.literal(answer)}
		}
		r.Said = *last
		q.expect(`}`)
	}
}

func (q *quickParser) times(op *Op) {
	q.expect(`,"time":`)
	op.Return = time.Duration(q.number())
	q.expect(`,"call":`)
	op.Call = time.Duration(q.number())
	op.Due = op.Call
	paced := q.skip(`,"due":`)
	if paced {
		op.Due = time.Duration(q.number())
	}
}

func (q *quickParser) stage() Stage {
	named := q.skip(`,"stage":"`)
	if !named {
		return Load
	}
	word := q.text()
	for i, name := range stages {
		if name == string(word) {
			return Stage(i)
		}
	}
	q.failed = true
	return Load
}

func (q *quickParser) node() NodeID {
	const mostNodes = 16
	name := q.text()
	for _, node := range q.nodes {
		if string(node) == string(name) {
			return node
		}
	}
	node := NodeID(q.literal(name))
	if !q.failed && len(q.nodes) < mostNodes {
		q.nodes = append(q.nodes, node)
	}
	return node
}

func (q *quickParser) key() *recentPair {
	const longestKey = 256 // of the fast path; it bounds the cache
	key := q.text()
	if len(key) > longestKey {
		key, q.failed = nil, true
	}
	pair, known := q.pairs.find(key)
	if !known {
		q.pairs.setKey(pair, q.literal(key))
	}
	return pair
}

// value reads a key's value. It only allocates if that isn't the one that the key had last.
func (q *quickParser) value(pair *recentPair) string {
	text := q.text()
	if q.failed || len(text) >= largeBytes { // largeValues shares those
		q.failed = true
		return ""
	}
	if q.padding != nil {
		if name, blanked, _ := q.padding.Inspect(text); blanked {
			return q.paddedValue(pair, name, len(text))
		}
	}
	if pair.nameLength < 0 && pair.value == string(text) {
		return pair.value
	}
	value := q.literal(text)
	q.pairs.setValue(pair, value, -1)
	return value
}

func (q *quickParser) paddedValue(pair *recentPair, name []byte, size int) string {
	if int(pair.nameLength) == len(name) && len(pair.value) == size && pair.value[:len(name)] == string(name) {
		return pair.value
	}
	if !verbatim(name) {
		q.failed = true
		return ""
	}
	value := q.padding.Value(name, size)
	q.pairs.setValue(pair, value, len(name))
	return value
}

// text reads up to the next quote, and skips that. What it returns is only a string's contents if it equals an earlier result of literal.
func (q *quickParser) text() []byte {
	end := bytes.IndexByte(q.rest, '"')
	if end < 0 {
		q.failed = true
		return nil
	}
	text := q.rest[:end]
	q.rest = q.rest[end+1:]
	return text
}

// literal returns the text as a string, if it stands for itself. Otherwise, the line fails, and the string is empty.
func (q *quickParser) literal(text []byte) string {
	swapped := false
	if q.padding != nil {
		_, _, swapped = q.padding.Inspect(text)
	}
	if swapped || !verbatim(text) {
		q.failed = true
		return ""
	}
	return string(text)
}

// verbatim reports whether a text is valid in a JSON string, and has no escapes.
func verbatim(text []byte) bool { return plainBytes(text) == len(text) && utf8.Valid(text) }

func (q *quickParser) has(prefix string) bool {
	return len(q.rest) >= len(prefix) && string(q.rest[:len(prefix)]) == prefix
}

// skip reads a prefix if it is there, and reports whether it was.
func (q *quickParser) skip(prefix string) bool {
	if !q.has(prefix) {
		return false
	}
	q.rest = q.rest[len(prefix):]
	return true
}

func (q *quickParser) expect(prefix string) {
	found := q.skip(prefix)
	q.failed = q.failed || !found
}

// member reads a number that is left out if it is zero.
func (q *quickParser) member(prefix string) int64 {
	found := q.skip(prefix)
	if !found {
		return 0
	}
	return q.number()
}

// number reads up to 15 digits, which are 11 days in nanoseconds, eight at a time. A longer number is read digit by digit.
func (q *quickParser) number() int64 {
	if len(q.rest) >= 16 {
		high, n := leadingDigits(q.rest)
		if n > 0 && n < 8 {
			q.rest = q.rest[n:]
			return high
		}
		if low, more := leadingDigits(q.rest[8:]); n == 8 && more < 8 {
			q.rest = q.rest[8+more:]
			return high*powersOfTen[more] + low
		}
	}
	n, rest, found := cutNumber(q.rest, "")
	q.rest, q.failed = rest, q.failed || !found
	return n
}

var powersOfTen = [...]int64{1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7}

// leadingDigits returns the number that eight bytes begin with, and its length. It adds up neighboring digits, then pairs, then fours
// (Lemire, "Number Parsing at a Gigabyte per Second", 2021).
func leadingDigits(text []byte) (n int64, length int) {
	const ones = 0x0101010101010101
	x := binary.LittleEndian.Uint64(text) ^ '0'*ones
	length = bits.TrailingZeros64((x+(0x80-10)*ones|x)&(0x80*ones)) / 8
	x <<= 64 - 8*uint(length)
	x = (x*10 + x>>8) & 0x00ff00ff00ff00ff
	x = (x*100 + x>>16) & 0x0000ffff0000ffff
	return int64(uint32(x*10000 + x>>32)), length
}

// unsignedMember is member for an ID, which may need all 64 bits.
func (q *quickParser) unsignedMember(prefix string) uint64 {
	found := q.skip(prefix)
	if !found {
		return 0
	}
	s := jsonScanner{b: q.rest}
	n, ok := s.digits()
	q.rest, q.failed = q.rest[s.at:], q.failed || !ok
	return n
}
