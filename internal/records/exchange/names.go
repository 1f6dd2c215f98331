package exchange

import (
	"iter"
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

// normalize decides which names and places of keys the operations get.
func (t *translator) normalize() {
	t.leases = t.has("grant", "keepalive", "revoke")
	t.eventual = t.has("broadcast")
	t.namedLocks = !t.leases && t.has("lock", "unlock") && t.valuesNameLocks()
	t.bareKeys = t.every(writes, (*operation).asksPair)
}

// operations reads the operations, with the names and the places of keys that the translation expects.
func (t *translator) operations() iter.Seq[*operation] {
	return func(yield func(*operation) bool) {
		for op := range t.in.operations() {
			if t.namedLocks && (op.f == "lock" || op.f == "unlock") {
				op.key = op.asked
			}
			switch {
			case synonyms[op.f] != "":
				op.f = synonyms[op.f]
			case op.f == "lock" && !t.leases:
				op.f = "acquire"
			case op.f == "unlock" && !t.leases:
				op.f = "release"
			case op.f == "broadcast":
				op.f = "add"
			}
			if t.bareKeys && (op.f == "delete" || slices.Contains(reads, op.f)) && op.key.kind == 0 && op.asked.isScalar() {
				op.asked = vector(op.asked, nothing)
			}
			if !yield(op) {
				return
			}
		}
	}
}

// has reports whether some operation has one of the functions.
func (t *translator) has(functions ...string) bool {
	return slices.ContainsFunc(functions, func(f string) bool { return t.in.functions[f] })
}

// valuesNameLocks reports whether the values of lock and unlock are the names of locks: all have one, and unlock only has those of lock.
func (t *translator) valuesNameLocks() bool {
	takers, shared := map[string]string{}, false
	for op := range t.in.operations() {
		if op.f != "lock" && op.f != "unlock" {
			continue
		}
		taker, taken := takers[op.asked.text]
		if op.key.kind != 0 || !op.asked.isScalar() || op.f == "unlock" && !taken {
			return false
		}
		shared = shared || taken && taker != op.process
		takers[op.asked.text] = op.process
	}
	if len(takers) > 1 && !shared {
		t.gaps = append(t.gaps, "no two processes use the same value with :lock; if all mean one lock, give them one :key")
	}
	return true
}
