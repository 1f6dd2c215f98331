package nemesis_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// wire is a fake of the messages between members. It records what is held.
type wire struct {
	mu    sync.Mutex
	each  func(*history.Message, int64) bool
	count atomic.Int64
	holds []string
}

func (w *wire) Watch(each func(*history.Message, int64) bool) func() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.each = each
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.each = nil
	}
}

func (w *wire) Hold(from, to history.NodeID, after int64) error {
	w.holds = append(w.holds, fmt.Sprintf("%s>%s after %d", from, to, after))
	return nil
}

func (w *wire) Arrived(history.NodeID, history.NodeID) int64 { return w.count.Load() }

func (w *wire) send(kind string, from, to history.NodeID, term uint64, context string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := w.count.Add(1); w.each != nil {
		w.each(&history.Message{Type: kind, From: from, To: to, Term: term, Context: context, Commit: uint64(n) * 1000}, n)
	}
}

// play runs a script as the only fault, while the messages are sent, and returns its record.
func play(t *testing.T, lines []string, messages func(w *wire)) (history.Fault, *wire, *fake, []string) {
	t.Helper()
	script, err := nemesis.ParseScript(lines)
	if err != nil {
		t.Fatal(err)
	}
	f, c := newFake(3)
	w, s := &wire{}, newStage()
	c.Messages = w
	var asked []string
	ask := func(_ context.Context, node history.NodeID, write bool) bool {
		asked = append(asked, fmt.Sprintf("%s %v", node, write))
		return true
	}
	go func() {
		time.Sleep(time.Second)
		messages(w)
	}()
	schedule, err := nemesis.ParseSchedule("at 0s for 5s script")
	if err != nil {
		t.Fatal(err)
	}
	nemesis.Run(t.Context(), c, schedule, nemesis.Deps{Now: s.now, Until: s.until, Record: s.record, Rand: rng(1), Script: script, Ask: ask})
	return s.faults[0], w, f, asked
}

// A script waits for its messages in order, holds links right behind them, and knows again what it has seen.
func TestScript(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fault, w, f, asked := play(t, []string{
			"write L",
			"on ReadIndex F1>L context=a then hold F1>L, hold F2>L",
			"on Heartbeat L>F1 context=a term=old then pause L",
			"on App N>* term>old then release F1>L through ReadIndex context!=a",
			"read N",
			"wait 10ms",
			"resume L",
		}, func(w *wire) {
			w.send("ReadIndex", "n3", "n1", 2, "x") // from the other follower
			w.send("ReadIndex", "n2", "n1", 2, "x")
			w.send("ReadIndex", "n2", "n1", 2, "x") // held
			w.send("ReadIndex", "n2", "n1", 2, "y")
			w.send("Heartbeat", "n1", "n2", 2, "y")
			w.send("Heartbeat", "n1", "n2", 2, "x")
			synctest.Wait()
			w.send("App", "n3", "n2", 2, "")
			w.send("App", "n3", "n2", 3, "")
		})
		if !fault.TookEffect || fault.Error != "" {
			t.Errorf("%+v", fault)
		}
		if want := []string{"n2>n1 after 2", "n3>n1 after 2", "n2>n1 after 4"}; !slices.Equal(w.holds, want) {
			t.Errorf("held %v, want %v", w.holds, want)
		}
		if want := []string{"n1 true", "n3 false"}; !slices.Equal(asked, want) {
			t.Errorf("asked %v, want %v", asked, want)
		}
		if rest := f.rest(); len(rest) > 0 {
			t.Errorf("left: %v", rest)
		}
	})
}

// A script can begin after so many entries, and interrupt what operators do.
func TestScriptOfOperators(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fault, _, f, _ := play(t, []string{"on App L>F1 commit>1500", "compact F1", "defrag F2", "answer 1s"}, func(w *wire) {
			w.send("App", "n1", "n2", 2, "")
			synctest.Wait()
			w.send("App", "n1", "n2", 2, "")
		})
		if said := strings.Join(fault.Evidence, "\n"); !fault.TookEffect || strings.Count(said, "App n1 to n2") != 1 || !strings.Contains(said, "compact of n2 is done") {
			t.Errorf("%+v", fault)
		}
		if moved := f.moved(); !slices.Contains(moved, "compact n2 400") || !slices.Contains(moved, "defragment n3") {
			t.Errorf("%v", moved)
		}
	})
}

// A script that gets stuck took no effect, says where, and is undone.
func TestStuckScript(t *testing.T) {
	for name, test := range map[string]struct {
		lines []string
		want  string
	}{
		"no message":      {[]string{"pause L", "on Vote F1>*"}, `waiting at line 2, "on Vote F1>*"`},
		"nothing to free": {[]string{"pause L", "hold F1>L", "release F1>L through Vote"}, "line 3 failed: release F1>L through Vote: no such message is held"},
		"no such member":  {[]string{"pause L", "read F7"}, "line 2 failed: read F7: the cluster has no such member"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fault, w, f, _ := play(t, test.lines, func(w *wire) { w.send("App", "n1", "n2", 2, "") })
				if fault.TookEffect || !strings.Contains(strings.Join(fault.Evidence, "\n"), test.want) {
					t.Errorf("%+v", fault)
				}
				if rest := f.rest(); len(rest) > 0 || w.each != nil {
					t.Errorf("left: %v", rest)
				}
			})
		})
	}
}

// Errors name the line, the text, and what is allowed.
func TestScriptErrors(t *testing.T) {
	for line, want := range map[string]string{
		"":                               `line 2, "": expected an instruction`,
		"jump L":                         "expected on, hold FROM>TO",
		"on Hello L>F1":                  `unknown message "Hello"; allowed: Prop, App`,
		"on App L-F1":                    `"L-F1" is not a link`,
		"on App L>F1 colour=x":           `"colour=x" is not a condition`,
		"on App L>F1 term>t":             "t has no value yet",
		"pause N":                        "N is not a known member here",
		"on App N>L then pause N":        "pause is only for L and F1 to F8",
		"hold *>L":                       "* is only for messages",
		"wait soon":                      `"soon" is not a duration`,
		"pause L then resume L":          `only "on" can have "then"`,
		"release L>F1 until App":         "expected hold FROM>TO",
		"on App L>F1 then hold L>F1, go": `line 2, "go"`,
	} {
		if _, err := nemesis.ParseScript([]string{"write L", line}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v\nwant %s", line, err, want)
		}
	}
}

// Parsing never panics, and what is accepted can be written and read again.
func FuzzScript(f *testing.F) {
	f.Add("on ReadIndex F1>L context=a then hold F2>L, pause L\nwrite N")
	f.Add("on App|Heartbeat N>* term=t then release N>L through Vote term>t")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := nemesis.ParseScript(strings.Split(text, "\n"))
		if err != nil {
			return
		}
		again, err := nemesis.ParseScript(strings.Split(s.String(), "\n"))
		if err != nil || again.String() != s.String() {
			t.Errorf("%q became %q: %v", text, s, err)
		}
	})
}
