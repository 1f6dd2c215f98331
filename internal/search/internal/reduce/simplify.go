package reduce

import (
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce/gotest"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// simplifications are the changes of a whole listing that leave a reader less to wonder about.
var simplifications = []func(listing) listing{listing.onPlainTarget, listing.onOneMember, listing.undisturbed, listing.withPlainValues, listing.withLongLeases}

// onPlainTarget leaves out the settings that only Whitewater can make.
func (l listing) onPlainTarget() listing {
	t := l.base.Target
	l.base.Target = gotest.Plain(t)
	if l.timed && len(l.base.Faults.At) > 0 { // faults may need any of them
		l.base.Target = t
	}
	return l
}

// undisturbed leaves out what a hunt has added in search of other bugs.
func (l listing) undisturbed() listing {
	l.base.Timing = scenarios.Timing{Disturbances: scenarios.Disturbances{Calm: l.base.Timing.Calm}}
	l.base.Checker.Leaks = false
	return l
}

func (l listing) onOneMember() listing {
	if l.timed && len(l.base.Faults.At) > 0 || traits.Of(l.base.Target.Name).Has(traits.Described) { // the file may fix the number of members
		return l
	}
	l.base.Target.Nodes, l.base.Sites = 1, nil
	return l.edited(func(e *entry) { e.Node = "n1" })
}

// withPlainValues numbers the values. Those that were equal stay so. With faults, they keep the form by which their way between the
// members is traced.
func (l listing) withPlainValues() listing {
	if l.timed && len(l.base.Faults.At) > 0 {
		return l
	}
	names := map[string]string{"": ""}
	rename := func(value *string) {
		if _, known := names[*value]; !known {
			names[*value] = "v" + strconv.Itoa(len(names))
		}
		*value = names[*value]
	}
	return l.editedRequests(func(req *history.Request) {
		if req.Kind.Commands() {
			return
		}
		rename(&req.Expect)
		for i := range req.If {
			rename(&req.If[i].Value)
		}
		rename(&req.Value)
	})
}

// withLongLeases lets no lease expire.
func (l listing) withLongLeases() listing {
	return l.editedRequests(func(req *history.Request) {
		if req.Kind == history.Grant {
			req.TTL = max(req.TTL, gotest.LeastTTL)
		}
	})
}

func (l listing) editedRequests(edit func(*history.Request)) listing {
	return l.edited(func(e *entry) { e.Request = rewritten(e.Request, edit) })
}

// simplerEntries returns what could replace an entry, the simplest first.
func simplerEntries(e *entry) (all []*entry) {
	if w := e.Watch; w != nil {
		bare := *e
		bare.Watch = &history.Watch{Key: w.Key, End: w.End, Start: w.Start, User: w.User}
		return []*entry{&bare}
	}
	for _, req := range simplerRequests(e.Request) {
		all = append(all, e.with(req))
	}
	return append(all, e.with(rewritten(e.Request, func(req *history.Request) {
		req.Options, req.Limit, req.Serializable, req.KeysOnly, req.CountOnly = nil, 0, false, false, false
	})))
}

// simplerRequests returns the transactions that have one part less than a request, and what it consists of if that is a single step.
func simplerRequests(req history.Request) (all []history.Request) {
	if req.Kind != history.Txn {
		return nil
	}
	txn := func(steps []history.Request) history.Request {
		return history.Request{Kind: history.Txn, User: req.User, Then: steps}
	}
	switch {
	case len(req.If) > 0:
		all = append(all, txn(req.Then), txn(req.Else))
	case len(req.Else) > 0:
		return []history.Request{txn(req.Then)}
	case len(req.Then) == 1:
		all = append(all, req.Then[0])
		all[0].User = req.User
	}
	for _, steps := range simplerSteps(req.Then) {
		all = append(all, req)
		all[len(all)-1].Then = steps
	}
	for _, steps := range simplerSteps(req.Else) {
		all = append(all, req)
		all[len(all)-1].Else = steps
	}
	return all
}

func simplerSteps(steps []history.Request) (all [][]history.Request) {
	for i := range steps {
		if len(steps) > 1 {
			all = append(all, slices.Concat(steps[:i], steps[i+1:]))
		}
	}
	for i, step := range steps {
		for _, simpler := range simplerRequests(step) {
			all = append(all, slices.Concat(steps[:i], []history.Request{simpler}, steps[i+1:]))
		}
	}
	return all
}
