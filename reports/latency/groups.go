package latency

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Reads and Writes are groups of operations that can stand wherever All can. Every transaction counts as a write, but an operation
// that [history.Op.Conflicted] is in neither group.
const (
	Reads  = "reads"
	Writes = "writes"
)

// Groups are the names that stand for several kinds of operations.
var Groups = []string{All, Reads, Writes}

// Includes reports whether a selector, which names an operation or a group, includes an operation. An empty one includes all.
func Includes(selector, op string) bool {
	if selector == Reads || selector == Writes {
		return readOnly[op] == (selector == Reads)
	}
	return selector == "" || selector == All || selector == op
}

// selects is like Includes for a single operation, which may have conflicted.
func selects(selector, op string, conflicted bool) bool {
	return Includes(selector, op) && !(conflicted && selector == Writes)
}

// OmitsConflicts reports whether a selector chooses fewer of the recording's operations than the kinds that it includes.
func (r *Recording) OmitsConflicts(selector string) bool {
	return selector == Writes && slices.ContainsFunc(r.totals, func(s Slice) bool { return s.conflicted })
}

// Included returns those of the operations that a selector includes.
func Included(selector string, ops []string) (included []string) {
	for _, op := range ops {
		if Includes(selector, op) {
			included = append(included, op)
		}
	}
	return included
}

var readOnly = func() map[string]bool {
	byName := map[string]bool{}
	for kind := range history.Kinds {
		byName[kind.Label()] = kind != history.Txn && history.Request{Kind: kind}.ReadOnly()
	}
	return byName
}()
