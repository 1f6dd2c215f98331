package certificate_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

func certified(t *testing.T, o generate.Options) (*history.History, []certificate.Step) {
	t.Helper()
	for seed := range uint64(100) {
		h := generate.History(rand.New(rand.NewPCG(seed, 11)), o)
		out := certify(h)
		if !out.Certified() {
			t.Fatal(out.Undecided, out.Findings)
		}
		if o.Leases == 0 || out.Foreign > 0 {
			return h, out.steps
		}
	}
	t.Fatal("no lease ended")
	return nil, nil
}

// A certificate that was tampered with does not hold, whatever was done to it.
func TestTamperedCertificates(t *testing.T) {
	h, cert := certified(t, generate.Options{Ops: 200, Clients: 4, Keys: 3, Unknown: 0.1, Leases: 2, Mix: generate.Everything(), Watches: true})
	tamper := func(name, want string, change func([]certificate.Step) []certificate.Step) {
		if err := verify(h, change(slices.Clone(cert))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
	last := len(cert) - 1
	tamper("twice", "is in the order twice", func(c []certificate.Step) []certificate.Step { return append(c[:last], c[last-1]) })
	tamper("missing", "is missing from the order", func(c []certificate.Step) []certificate.Step { return c[:last] })
	tamper("early", "had returned when it was called", func(c []certificate.Step) []certificate.Step {
		c[0], c[last] = c[last], c[0]
		return c
	})
	tamper("a revision left out", "revision", func(c []certificate.Step) []certificate.Step {
		for i := range c {
			c[i].Revision++
		}
		return c
	})
	tamper("nobody's", "was made by no operation", func(c []certificate.Step) []certificate.Step {
		own := &c[slices.IndexFunc(c, func(s certificate.Step) bool { return s.Operation() == nil })]
		own.Changes = append(slices.Clone(own.Changes), own.Changes[0])
		own.Changes[0].Deleted = false
		return c
	})
}

// Every answer is looked at: to change any, whatever it says, is noticed.
func TestEveryAnswerIsChecked(t *testing.T) {
	h, cert := certified(t, generate.Options{Ops: 200, Clients: 4, Keys: 3, Mix: generate.Everything(), Past: 0.5})
	checked := 0
	for i := range h.Ops {
		op := &h.Ops[i]
		if len(op.Result.KVs) == 0 || op.Request.KeysOnly {
			continue
		}
		was := op.Result.KVs
		op.Result.KVs = append([]history.KV(nil), was...)
		op.Result.KVs[len(was)-1].Value = "another"
		if verify(h, cert) == nil {
			t.Errorf("%v: not noticed", op)
		}
		op.Result.KVs = was
		checked++
	}
	if checked < 20 {
		t.Errorf("%d answers", checked)
	}
}
