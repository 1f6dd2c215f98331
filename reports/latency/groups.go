package latency

import "github.com/whitewater-kv/whitewater/history"

// Reads and Writes are groups of operations that can stand wherever All can. Every transaction counts as a write.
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
