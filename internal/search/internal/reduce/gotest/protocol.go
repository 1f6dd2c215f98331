package gotest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce/sequential"
)

// writeProtocol writes the steps of a test that sends the lines of the client protocol to a client program. It leaves out revisions, because
// stores count them in their own ways.
func (t *test) writeProtocol(lines []history.Line) error {
	store, index := sequential.New(), 0
	exchange := func(node history.NodeID, req *history.Request) string {
		want := store.Do(req)
		index++
		line := strings.TrimSpace(string(history.AppendRequest(nil, index, *req)))
		t.printf("{%q, %s, %s},", node, literal(line), literal(outline(req, &want)))
		return outline(req, &want)
	}
	var keys []string
	for i, l := range lines {
		req := &l.Request
		plain := history.Request{Kind: req.Kind, Key: req.Key, Value: req.Value, Expect: req.Expect}
		if l.Watch != nil || !slices.Contains([]history.Kind{history.Get, history.Put, history.CAS, history.Delete}, req.Kind) || plain.String() != req.String() {
			return fmt.Errorf("request %d: a test with a client program only has plain reads, writes, compare-and-swaps, and deletes, and not %s", i+1, l.Asks())
		}
		op, err := take(&t.run.listed)
		if err != nil {
			return err
		}
		if op.Result.Outcome != history.OK && !t.run.crashed {
			return fmt.Errorf("request %d: it ended with %q, which a test can't check", i+1, op.Result.Error)
		}
		t.broken = exchange(l.Node, req) != outline(req, &op.Result) || t.broken
		keys = append(keys, req.Key)
	}
	t.printf("// In the end, all members have the same values.")
	for _, key := range slices.Compact(slices.Sorted(slices.Values(keys))) {
		for _, node := range t.Members {
			// Some stores only answer through their leader, and the test can't know which member that is.
			i := slices.IndexFunc(t.run.final, func(op *history.Op) bool {
				return op.Node == node && op.Request.Kind == history.Get && op.Request.Key == key && !op.Request.Local() && op.Result.Outcome == history.OK
			})
			if read := (&history.Request{Kind: history.Get, Key: key}); i >= 0 {
				t.broken = exchange(node, read) != outline(read, &t.run.final[i].Result) || t.broken
			} else if t.run.crashed {
				exchange(node, read)
				t.broken = true
			}
		}
	}
	return nil
}

// outline is the part of an answer that every store gives. It must be the same as that of protocol.go.tmpl.
func outline(req *history.Request, res *history.Result) string {
	switch {
	case res.Outcome != history.OK:
		return noAnswer
	case req.Kind == history.Get && len(res.KVs) == 0:
		return "absent"
	case req.Kind == history.Get:
		return fmt.Sprintf("value %q", res.KVs[0].Value)
	case req.Kind == history.CAS:
		return fmt.Sprint("won ", res.Succeeded)
	case req.Kind == history.Delete:
		return fmt.Sprint("deleted ", res.Deleted)
	}
	return "ok"
}
