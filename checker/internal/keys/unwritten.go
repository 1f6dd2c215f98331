package keys

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// unwritten is a value or list element that a read returned although it hadn't been written to its key, with the writes that it may have come from.
type unwritten struct {
	verdict.Pair
	read                    history.Op
	late, failed, elsewhere *history.Op
	otherKey                string // that elsewhere wrote
}

// maxExplained limits how many unwritten values are traced to their sources. The others are only counted.
const maxExplained = 64

// report files the pending values, for which the history has no write in time.
func (p *provenance) report(ctx context.Context, w *check.Window, writes writeIndex) error {
	if len(p.pending) == 0 {
		return nil
	}
	usage, err := p.usageOfPending(ctx, w.Stream)
	if err != nil {
		return err
	}
	var found []*unwritten
	further := 0
	err = w.Stream.EachOp(ctx, func(op *history.Op) {
		for kv := range valuesRead(op) {
			v := version{hashOf(kv.Key), hashOf(kv.Value)}
			s, pending := p.pending[v]
			switch u, named := usage[v.key]; {
			case !pending || s.read != op.ID:
			case !named: // a range has shown another client's key, or older data
			case u.appended && kv.Value == "": // an empty list
			case u.opaque():
				p.untraced++
			case len(found) == maxExplained:
				further++
			default:
				pair := verdict.Pair{Key: kv.Key, Value: kv.Value}
				missing := slices.IndexFunc(s.elements, func(e uint64) bool { return !writes.has(version{v.key, e}, s.returned) })
				if missing >= 0 && !u.replaced {
					pair.Value = elementsOf(kv.Value)[missing]
				}
				found = append(found, &unwritten{Pair: pair, read: *op})
			}
		}
	})
	if err != nil {
		return err
	}
	if err := findSources(ctx, w.Stream, found); err != nil {
		return err
	}
	for _, u := range found {
		u.file(p.findings)
	}
	if p.findings.Failures > 0 {
		p.findings.Failures += further
	}
	return nil
}

// usageOfPending returns how the keys of the pending values are used. It leaves out those that no operation names.
func (p *provenance) usageOfPending(ctx context.Context, s *history.Stream) (map[uint64]keyUsage, error) {
	wanted, usage := map[uint64]bool{}, map[uint64]keyUsage{}
	for v := range p.pending {
		wanted[v.key] = true
	}
	err := s.EachOp(ctx, func(op *history.Op) {
		certificate.Named(&op.Request, func(name string) {
			key := hashOf(name)
			if _, known := usage[key]; wanted[key] && !known {
				usage[key] = keyUsage{}
			}
		})
		for req := range possibleWrites(op) {
			if key := hashOf(req.Key); wanted[key] && req.End == "" {
				usage[key] = usage[key].with(req)
			}
		}
	})
	return usage, err
}

// findSources finds the operations that asked to write the same values, to any key.
func findSources(ctx context.Context, s *history.Stream, all []*unwritten) error {
	if len(all) == 0 {
		return nil
	}
	byValue := map[string][]*unwritten{}
	for _, u := range all {
		byValue[u.Value] = append(byValue[u.Value], u)
	}
	return s.EachOp(ctx, func(op *history.Op) {
		verdict.EachPut(&op.Request, func(put verdict.Pair) {
			for _, u := range byValue[put.Value] {
				u.consider(op, put)
			}
		})
	})
}

func (u *unwritten) consider(op *history.Op, put verdict.Pair) {
	possible, inTime := false, op.Call <= u.read.Return
	for req := range possibleWrites(op) {
		possible = possible || req.Key == put.Key && req.Value == put.Value
	}
	switch same := put.Key == u.Key; {
	case same && inTime:
		u.failed = new(*op)
	case same && possible && u.late == nil:
		u.late = new(*op)
	case !same && possible && inTime:
		u.elsewhere, u.otherKey = new(*op), put.Key
	}
}

func (u *unwritten) file(f *check.Findings) {
	kind, why := broken.NeverWritten, "which was never written"
	var source *history.Op
	switch {
	case u.failed != nil && u.failed.Result.Outcome == history.Fail:
		kind, source = broken.FailedWrite, u.failed
		why = fmt.Sprintf("whose write, op %d, was reported as failed (%s)", source.ID, cmp.Or(source.Result.Error, "no reason given"))
	case u.failed != nil:
		kind, source = broken.FailedWrite, u.failed
		why = fmt.Sprintf("although the comparison of op %d had ruled out that write", source.ID)
	case u.elsewhere != nil:
		source = u.elsewhere
		why += u.otherKeyClause()
	case u.late != nil:
		kind, source = broken.FromTheFuture, u.late
		why = fmt.Sprintf("but returned %s before %s, which wrote it, was called", certificate.Ago(source.Call-u.read.Return), source.Name())
	}
	found, ops := verdict.OfOps(kind, u.read.ID).About(u.Key), []history.Op{u.read}
	if kind == broken.FromTheFuture {
		found.Complete(ops) // the read was wrong before the write was even called
	}
	if source != nil {
		found.Ops, ops = append(found.Ops, source.ID), append(ops, *source)
	}
	f.Fail(found, fmt.Sprintf("key %s: %s saw %s, %s", u.Key, u.read.Name(), component.Text{Value: u.Value}, why), ops)
}

// otherKeyClause continues a sentence that ends with "which was never written".
func (u *unwritten) otherKeyClause() string {
	return fmt.Sprintf(" to this key; op %d wrote it to another key, %q", u.elsewhere.ID, u.otherKey)
}

// nameOtherKeys adds to the findings of "linearizable" about values that were never written to which other key they belong, if any.
func nameOtherKeys(ctx context.Context, s *history.Stream, res *verdict.Result) error {
	var all []*unwritten
	var examples []*verdict.Counterexample
	for i := range res.Counterexample {
		c := &res.Counterexample[i]
		accused := slices.IndexFunc(c.Ops, func(op history.Op) bool { return c.Finding.Accuses(&op) })
		if c.Kind != broken.NeverWritten || accused < 0 {
			continue
		}
		for kv := range valuesRead(&c.Ops[accused]) {
			if slices.Contains(c.Finding.Keys, kv.Key) {
				all = append(all, &unwritten{Pair: verdict.Pair{Key: kv.Key, Value: kv.Value}, read: c.Ops[accused]})
				examples = append(examples, c)
				break
			}
		}
	}
	err := findSources(ctx, s, all)
	for i, c := range examples {
		if all[i].elsewhere != nil {
			why := c.Why + all[i].otherKeyClause()
			res.Why, c.Why = strings.Replace(res.Why, c.Why, why, 1), why
		}
	}
	return err
}
