package chaos

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// lever returns a lever for the pods of three members in a fake cluster.
func lever(f *fake) *Packets {
	return &Packets{Mesh: &Mesh{API: f, Namespace: mesh.Namespace, Run: mesh.Run, Pods: mesh.Pods}}
}

// disturb changes links at the same time, as faults do: "n1>n2 n2>n1".
func disturb(p *Packets, links string, d cluster.Disturbance) error {
	var errs [9]error
	var wg sync.WaitGroup
	for i, l := range strings.Fields(links) {
		from, to, _ := strings.Cut(l, ">")
		wg.Go(func() { errs[i] = p.Disturb(history.NodeID(from), history.NodeID(to), d) })
	}
	wg.Wait()
	return errors.Join(errs[:]...)
}

var (
	all     = cluster.Disturbance{Lose: 1}
	some    = cluster.Disturbance{Lose: .1}
	healthy = cluster.Disturbance{}
)

// One resource disturbs all links of a member. The lever returns when that has an effect, and when it has ended.
func TestDisturb(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		p, began := lever(f), time.Now()
		const links = "n1>n2 n2>n1 n1>n3 n3>n1"
		if err := disturb(p, links, all); err != nil || len(f.left()) != 1 || time.Since(began) < carryOut {
			t.Errorf("%v; %v after %v", err, f.left(), time.Since(began))
		}
		began = time.Now()
		if err := disturb(p, links, healthy); err != nil || len(f.left()) != 0 || time.Since(began) < endAfter {
			t.Errorf("%v; %v after %v", err, f.left(), time.Since(began))
		}
		if err := disturb(p, links, healthy); err != nil || len(f.calls) != 2 {
			t.Errorf("healed again: %v, %q", err, f.calls)
		}
	})
}

// A fault that begins while another one is active, or ends before it, doesn't interrupt it.
func TestOverlap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		p := lever(f)
		for _, step := range []struct {
			links string
			d     cluster.Disturbance
			want  string
		}{
			{"n1>n2", all, "create 1"},
			{"n1>n3", some, "create 2"},
			{"n2>n1", all, "create 3, gone 1"},
			{"n1>n3", healthy, "gone 2"},
			{"n2>n1", healthy, "create 4, gone 3"},
			{"n1>n2", healthy, "gone 4"},
		} {
			f.calls = nil
			err := disturb(p, step.links, step.d)
			if got := strings.ReplaceAll(strings.Join(f.calls, ", "), "networkchaos/ww-", ""); err != nil || got != step.want {
				t.Errorf("%s %v: %v, %s; want %s", step.links, step.d, err, got, step.want)
			}
		}
	})
}

// A fault that Chaos Mesh can't carry out is an error with its reason, and nothing stays of it.
func TestRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		f.refusal = "unable to set tcs: Specified qdisc kind is unknown"
		p, began := lever(f), time.Now()
		err := disturb(p, "n1>n2", some)
		if err == nil || !strings.Contains(err.Error(), f.refusal) || len(f.left()) != 0 || time.Since(began) > 10*time.Second {
			t.Errorf("after %v: %v; left: %v", time.Since(began), err, f.left())
		}
		if rules := fmt.Sprint(f.objects["podnetworkchaos/pod-1"]["spec"]); rules != "map[tcs:[map[source:etcd/other]]]" {
			t.Errorf("the pod's rules are %s; want only the other fault's", rules)
		}
		f.refusal = ""
		if err := disturb(p, "n1>n2", all); err != nil {
			t.Errorf("the next fault: %v", err)
		}
	})
}

// Whatever is wrong with Chaos Mesh, a fault ends within a limited time, and the error says what to do or what is left.
func TestBrokenMesh(t *testing.T) {
	for _, tt := range []struct {
		name string
		is   func(*fake)
		want string
	}{
		{"absent", func(f *fake) { f.absent = true }, "the Kubernetes cluster has no Chaos Mesh: install it (https://"},
		{"forbidden", func(f *fake) { f.refuses = true }, "NetworkChaos: networkchaos.chaos-mesh.org is forbidden"},
		{"silent", func(f *fake) { f.silent = true }, "its controller reports nothing; is it running?"},
		{"stuck", func(f *fake) { f.refusal, f.stuck = "no daemon", true }, "NetworkChaos etcd/ww-1 could not be removed"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newFake()
			tt.is(f)
			p, began := lever(f), time.Now()
			err := disturb(p, "n1>n2", all)
			if err == nil || !strings.Contains(err.Error(), tt.want) || time.Since(began) > 45*time.Second {
				t.Errorf("%s: after %v: %v", tt.name, time.Since(began), err)
			}
			if tt.name == "forbidden" && (p.Mesh.left() != nil || time.Since(began) > time.Second) {
				t.Errorf("%s: after %v, left: %v", tt.name, time.Since(began), p.Mesh.left())
			}
			if left, again := p.Mesh.left(), disturb(p, "n1>n3", all); len(f.left()) > 0 && (left == nil || again == nil || !strings.Contains(again.Error(), left.Error())) {
				t.Errorf("%s: a fault is left (%v), and the next one says %v", tt.name, left, again)
			}
		})
	}
}

// If a fault can't be healed, the error says so.
func TestNotHealed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake()
		p := lever(f)
		if err := disturb(p, "n1>n2", all); err != nil {
			t.Fatal(err)
		}
		f.stuck = true
		began := time.Now()
		err := disturb(p, "n1>n2", healthy)
		if err == nil || err.Error() != p.Mesh.left().Error() || time.Since(began) > 30*time.Second {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

// Links are grouped into as few resources as one of each kind of disturbance can have.
func TestGroup(t *testing.T) {
	for _, tt := range []struct{ links, want string }{
		{"", "[]"},
		{"n1>n2", "[[n1] [n2] false]"},
		{"n1>n2 n2>n1", "[[n1] [n2] true]"},
		{"n1>n2 n1>n3 n2>n1 n3>n1", "[[n1] [n2 n3] true]"},
		{"n1>n2 n1>n3 n2>n1 n2>n3 n3>n1 n3>n2", "[[n1] [n2 n3] false [n2] [n1 n3] false [n3] [n1 n2] false]"},
		{"n1>n4 n1>n5 n2>n4 n2>n5 n4>n1 n4>n2 n5>n1 n5>n2", "[[n1 n2] [n4 n5] true]"},
	} {
		want := map[link]cluster.Disturbance{}
		for _, l := range strings.Fields(tt.links) {
			from, to, _ := strings.Cut(l, ">")
			want[link{history.NodeID(from), history.NodeID(to)}] = all
		}
		cuts := group(want)
		got, links := []string{}, 0
		for _, c := range cuts {
			got = append(got, fmt.Sprint(c.from, c.to, c.both))
			links += len(c.from) * len(c.to)
			if c.both {
				links += len(c.from) * len(c.to)
			}
		}
		if fmt.Sprint(got) != tt.want || links != len(want) {
			t.Errorf("%s: %v, want %s", tt.links, got, tt.want)
		}
	}
}
