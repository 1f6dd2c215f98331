package component

import (
	"fmt"
	"maps"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// replay is a store that only goes forward. It shares nothing with the search but the model.
type replay struct {
	part *Part
	*model.Store
	over map[int64]bool // leases that have ended for good
}

func newReplay(p *Part) *replay { return &replay{p, model.NewStore(), map[int64]bool{}} }

func (r *replay) clone() *replay { return &replay{r.part, r.Store.Clone(), maps.Clone(r.over)} }

// do carries one operation out, and says where its answer differs.
func (r *replay) do(o *Op) (differs string) {
	want, changes := model.Eval(r.Store, r.Revision, o.Request)
	for i := range changes {
		if id := changes[i].KV.Lease; r.over[id] {
			return refused(o, id)
		}
	}
	if o.Result != nil {
		if differs = model.Differs(o.Request, o.Result, &want, r.part.showsPrev); differs != "" {
			return differs
		}
	}
	if o.Once {
		r.over[o.Lease] = true
	}
	r.Apply(r.Revision+1, changes)
	return ""
}

// contents is all that the keys hold, for a reader. With all, it is the whole state; revisions don't belong to it.
func (r *replay) contents(all bool) string {
	var list []string
	r.Scan("", "\x00", func(kv history.KV) bool {
		text := kv.Key + " = " + kv.Value
		if all {
			text = fmt.Sprintf("%q = %q (version %d, lease %x)", kv.Key, kv.Value, kv.Version, kv.Lease)
		}
		list = append(list, text)
		return true
	})
	if all && len(r.over) > 0 {
		list = append(list, fmt.Sprint("ended leases ", r.over))
	}
	return strings.Join(list, ", ")
}

// verify checks an order, which consists of places in the part's operations, with other code than the search: it has every answered
// operation once, and one of unknown outcome at most once; it agrees with real time; and carrying it out gives every answer.
func (p *Part) verify(order []int) error {
	placed := make([]bool, len(p.Ops))
	r := newReplay(p)
	for _, at := range order {
		o := &p.Ops[at]
		if placed[at] {
			return fmt.Errorf("%s is in the order twice", o.name())
		}
		placed[at] = true
		if d := r.do(o); d != "" {
			return fmt.Errorf("%s: %s", o.name(), d)
		}
	}
	soonest := verdict.Forever
	for i := len(order) - 1; i >= 0; i-- {
		o := &p.Ops[order[i]]
		if o.Call > soonest {
			return fmt.Errorf("%s comes before one that had returned when it was called", o.name())
		}
		if !o.Maybe {
			soonest = min(soonest, o.Return)
		}
	}
	for i := range p.Ops {
		if !placed[i] && !p.Ops[i].Maybe {
			return fmt.Errorf("%s is missing from the order", p.Ops[i].name())
		}
	}
	return nil
}

func (o *Op) name() string {
	if o.ID == None {
		return fmt.Sprintf("the end of lease %x", o.Lease)
	}
	return fmt.Sprintf("operation %d", o.ID)
}
