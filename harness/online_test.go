package harness

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// recorded carries out a scenario as a run with a folder, in fake time, and returns what was said meanwhile.
func recorded(t *testing.T, s *scenarios.Scenario) (*Recorded, string) {
	t.Helper()
	return recordedOn(t, s, memkv.Driver)
}

func recordedOn(t *testing.T, s *scenarios.Scenario, driver cluster.Driver) (*Recorded, string) {
	t.Helper()
	root := t.TempDir()
	var r *Recorded
	var said bytes.Buffer
	synctest.Test(t, func(t *testing.T) {
		progress, err := terminal.NewProgress("plain", &said, terminal.Style{})
		if err != nil {
			t.Fatal(err)
		}
		if r, err = Run(t.Context(), Config{Scenario: s, Driver: driver, Store: root, Progress: progress}); err != nil {
			t.Fatal(err)
		}
	})
	return r, said.String()
}

// A right store is certified to its end while the run goes on, whatever the workload and whatever breaks; and the live line
// says how far it is.
func TestOnlineCertifies(t *testing.T) {
	for _, w := range inMemoryWorkloads() {
		if w.Name != "register" && !tier.SlowRuns(t) {
			continue
		}
		for seed := range seeds(t, 1) {
			s := small(w.Name, seed)
			s.Load.Duration = 9 * time.Second
			r, said := recorded(t, s)
			if c := r.Online; c == nil || c.Findings > 0 || c.Stopped != "" || c.Ops < 20 {
				t.Errorf("%s, seed %d: %+v", w.Name, seed, c)
			}
			if w.Name == "register" && !strings.Contains(said, " certified=") || strings.Contains(said, "violation") {
				t.Errorf("%s, seed %d: %s", w.Name, seed, said)
			}
		}
	}
}

// A violation is told at once and can end the load; what was recorded is healed, read and judged as always.
func TestStopOnViolation(t *testing.T) {
	s := small("register", 3)
	s.Load.Duration, s.Abort.On = 10*time.Minute, scenarios.Violation
	s.Target.Binary = "stale-read"
	r, said := recorded(t, s)
	if took := r.History.Meta.LoadEnd - r.History.Meta.LoadStart; took > 5*time.Minute || r.History.Meta.Converged == 0 || r.History.Meta.FinalEnd == 0 {
		t.Errorf("the load lasted %v; %+v", took, r.History.Meta)
	}
	for _, want := range []string{"violation: op ", "stopping the load early, because of the violation"} {
		if strings.Count(said, want) != 1 {
			t.Errorf("%q is not said once:\n%s", want, said)
		}
	}
	log, err := r.Run.Read(logFile)
	if err != nil || !strings.Contains(string(log), `"finding":"op `) {
		t.Errorf("the log has no finding (%v)", err)
	}
	sum, err := Judge(context.Background(), r, s, KeepNever, reports.Options{})
	if err != nil || sum.Exit != reports.ExitViolation {
		t.Errorf("exit %d, %s (%v)", sum.Exit, sum.Reason, err)
	}
	again, err := Open(t.Context(), r.Run)
	if err != nil || again.Online == nil || again.Online.Findings != r.Online.Findings {
		t.Errorf("stored: %+v, %v", again.Online, err)
	}
}

// crashedProcess says that n2 ended by itself at a certain time.
type crashedProcess struct {
	cluster.Process
	at time.Time
}

func (p crashedProcess) State(n history.NodeID) string {
	if n == "n2" && time.Now().After(p.at) {
		return "exited"
	}
	return p.Process.State(n)
}

// A process that ends unexpectedly is a violation, unless crashes aren't judged.
func TestStopOnCrash(t *testing.T) {
	tier.Slow(t, "it carries out several runs")
	crashing := memkv.Driver
	crashing.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := memkv.Driver.Launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		c.Process = crashedProcess{c.Process, time.Now().Add(20 * time.Second)}
		return c, nil
	}
	for _, checks := range [][]string{{"crashes"}, {"activity"}} {
		s := small("register", 3)
		s.Load.Duration, s.Abort.On, s.Checks, s.Faults.Random = time.Minute, scenarios.Violation, checks, nil
		r, said := recordedOn(t, s, crashing)
		judged := checks[0] == "crashes"
		if early := r.History.Meta.LoadEnd-r.History.Meta.LoadStart < 30*time.Second; early != judged || strings.Contains(said, "n2 ended unexpectedly") != judged {
			t.Errorf("%v: ended early: %t\n%s", checks, early, said)
		}
	}
}

// With a grace the load goes on that long.
func TestStopGrace(t *testing.T) {
	tier.Slow(t, "it carries out several runs")
	s := small("register", 3)
	s.Load.Duration, s.Abort.On, s.Abort.Grace = 10*time.Minute, scenarios.Violation, 30*time.Second
	s.Target.Binary = "stale-read"
	r, _ := recorded(t, s)
	if took := r.History.Meta.LoadEnd - r.History.Meta.LoadStart; took < 30*time.Second || took > 5*time.Minute {
		t.Errorf("the load lasted %v", took)
	}
}

// Where the order of operations is not judged, and in a benchmark, nothing is certified, and only the log says so.
func TestOnlineOff(t *testing.T) {
	unordered, benchmark := small("register", 1), small("register", 1)
	unordered.Checks = []string{"durable", "activity"}
	benchmark.Target.Direct, benchmark.Faults.Random = true, nil
	for why, s := range map[string]*scenarios.Scenario{"no selected check verifies the order of operations": unordered, "it is a benchmark": benchmark} {
		r, said := recorded(t, s)
		log, err := r.Run.Read(logFile)
		if r.Online != nil || strings.Contains(said, "certified") || err != nil || !strings.Contains(string(log), why) {
			t.Errorf("%s: %+v, %v\n%s", why, r.Online, err, said)
		}
	}
}

// Another client that writes the load's own keys is not the store's fault: neither while the run goes on, nor for the checks of
// the whole history, nor for a stream.
func TestOtherClient(t *testing.T) {
	shared := memkv.Driver
	shared.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := memkv.Driver.Launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		var other sync.WaitGroup
		other.Go(func() {
			time.Sleep(5 * time.Second)
			client, err := c.Dial(context.Background(), c.Nodes[0])
			if err != nil {
				t.Error(err)
				return
			}
			defer client.Close()
			client.Do(context.Background(), history.Request{Kind: history.Put, Key: "r0", Value: "another client's"})
		})
		end := c.Close
		c.Close = func() error { other.Wait(); return end() }
		return c, nil
	}
	s := small("register", 3)
	s.Faults.Random, s.Abort.On = nil, scenarios.Violation
	r, said := recordedOn(t, s, shared)
	if c := r.Online; c == nil || c.Findings > 0 || !strings.Contains(c.Stopped, `put "another client's" at r0`) {
		t.Errorf("while it ran: %+v", c)
	}
	if !strings.Contains(said, "online checking stopped at revision ") ||
		!strings.Contains(said, ": another client may have written to the load's keys: ") || strings.Contains(said, "violation") {
		t.Error(said)
	}
	whole, err := Judge(context.Background(), r, s, KeepNever, reports.Options{})
	if err != nil {
		t.Fatal(err)
	}
	stream, err := judgeStored(context.Background(), r.Run, s)
	if err != nil {
		t.Fatal(err)
	}
	for _, sum := range []*reports.Summary{whole, stream} {
		i := slices.IndexFunc(sum.Checks, func(r checker.Result) bool { return r.Checker == "linearizable" })
		if got := sum.Checks[i]; got.Verdict != checker.Unknown || !strings.HasPrefix(got.Why, "another client wrote to the load's keys (1 write, ") {
			t.Errorf("%s: %s", got.Verdict, got.Why)
		}
		if sum.Exit != reports.ExitUnknown {
			t.Errorf("exit %d: %s", sum.Exit, sum.Reason)
		}
	}
}

// What was found while the run went on, and not afterwards, is a bug of ours.
func TestOnlineDisagrees(t *testing.T) {
	r, _ := recorded(t, small("register", 2))
	r.Online.Findings, r.Online.First = 1, []string{"op 3 was answered at revision 1, but revision 2 was there"}
	sum, err := Judge(context.Background(), r, small("register", 2), KeepNever, reports.Options{})
	if err != nil || sum.Exit != reports.ExitInternal || !strings.Contains(sum.Reason, "op 3 was answered at revision 1") {
		t.Errorf("exit %d, %s (%v)", sum.Exit, sum.Reason, err)
	}
}
