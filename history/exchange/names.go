package exchange

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// synonyms are other names of functions that Whitewater has a model of.
var synonyms = map[string]string{"del": "delete", "compare-and-set": "cas", "compare-and-swap": "cas"}

// modeled are the main names of these functions.
var modeled = []string{"read", "write", "cas", "delete", "txn", "append", "add", "enqueue", "dequeue", "transfer", "acquire", "release"}

// unmodeled are functions of well-known tests that nothing here can judge, with what they are about.
var unmodeled = map[string]string{"generate": "unique IDs", "send": "Kafka's logs", "poll": "Kafka's logs",
	"assign": "Kafka's logs", "subscribe": "Kafka's logs", "echo": "echoes"}

// advice says what to do about a function without a model.
func advice(f string) string {
	if about, ok := unmodeled[f]; ok {
		return "tests of " + about + " need the checker of Jepsen or Maelstrom"
	}
	if slices.Contains(modeled, f) {
		return "it is incompatible with the other operations on its key, or its value has an unexpected format (docs/EXCHANGE.md)"
	}
	if near := spelling.Nearest(f, modeled); near != "" && !strings.HasPrefix(f, near+"-") {
		return "if it means :" + near + ", rename it"
	}
	return "if it is one of " + strings.Join(modeled, ", ") + ", rename it"
}

// normalize gives operations the names and the places of keys that the translation expects.
func (t *translator) normalize() {
	leases := t.has("grant", "keepalive", "revoke") // locks may then end by themselves
	if !leases {
		t.nameLocks()
	}
	for i := range t.ops {
		switch op := &t.ops[i]; {
		case synonyms[op.f] != "":
			op.f = synonyms[op.f]
		case op.f == "lock" && !leases:
			op.f = "acquire"
		case op.f == "unlock" && !leases:
			op.f = "release"
		case op.f == "broadcast":
			op.f, t.eventual = "add", true
		}
	}
	t.pairKeys()
}

// has reports whether some operation has one of the functions.
func (t *translator) has(functions ...string) bool {
	return slices.ContainsFunc(t.ops, func(op operation) bool { return slices.Contains(functions, op.f) })
}

// nameLocks takes the values of lock and unlock for the names of locks, if all have one and unlock only has those of lock.
func (t *translator) nameLocks() {
	var ops []*operation
	takers, shared := map[string]string{}, false
	for i := range t.ops {
		op := &t.ops[i]
		if op.f != "lock" && op.f != "unlock" {
			continue
		}
		taker, taken := takers[op.asked.text]
		if op.key.kind != 0 || !op.asked.isScalar() || op.f == "unlock" && !taken {
			return
		}
		shared = shared || taken && taker != op.process
		takers[op.asked.text], ops = op.process, append(ops, op)
	}
	for _, op := range ops {
		op.key = op.asked
	}
	if len(takers) > 1 && !shared {
		t.gaps = append(t.gaps, "no two processes use the same value with :lock; if all mean one lock, give them one :key")
	}
}

// pairKeys makes [key nil] of the value of a read or a delete that is only a key, where all writes are [key value].
func (t *translator) pairKeys() {
	if !t.every(writes, (*operation).asksPair) {
		return
	}
	for i := range t.ops {
		if op := &t.ops[i]; (op.f == "delete" || slices.Contains(reads, op.f)) && op.key.kind == 0 && op.asked.isScalar() {
			op.asked = vector(op.asked, nothing)
		}
	}
}
