// Package whitewater tests Raft key-value stores from Go. A run launches a cluster, sends it requests while it injects faults, and checks
// the recorded history.
//
// This page is a tour of the API. It uses these packages below github.com/whitewater-kv/whitewater, and you rarely need others:
//
//   - scenarios says what a run does: its load, faults, and checks.
//   - harness runs a scenario without the testing package, and reports has its results.
//   - history has the record of a run, and checker judges it.
//   - nemesis has the faults, and workloads has the requests that clients send.
//   - cluster is the system under test. cluster/memkv is an in-memory store that needs no setup.
//
// # A test
//
// [Test] runs a scenario, and fails the test unless the verdict is PASS:
//
//	func TestStore(t *testing.T) {
//		whitewater.Test(t, whitewater.Config{
//			Driver:   memkv.Driver,
//			Scenario: "calm", // load without faults
//			Change: func(s *scenarios.Scenario) {
//				s.Load.Duration, s.Load.Warmup = time.Second, 0
//				s.Faults.Overtime = time.Minute
//			},
//		})
//	}
//
// To test your own store, describe it in a target file (docs/STORES.md), and replace Driver with Target: "../target.yaml" and
// Build: "../cmd/server". Without Scenario and Change, it gets the default load and random faults. Overtime lets the load go on until enough
// has happened, so that the test also passes on a slow machine.
//
// Keep the test in a module of its own, such as the one that `whitewater target init --go` writes. In the server's module, Whitewater's
// dependencies would replace those of the server.
//
// To test etcd, use the Driver of package cluster/etcd, and set s.Target.Binary to the server. For the built-in etcd, leave that empty.
//
// Some faults need a helper process, for which the program starts itself again. A helper never reaches main or TestMain, and needs no
// setup. It may run the initializers of other packages that your test imports, so those shouldn't have side effects.
//
// # A custom fault
//
// A fault is a nemesis.Fault in the list nemesis.All. Add it before any run starts, and schedule it by its name:
//
//	var nap = nemesis.Fault{
//		Name:    "nap",
//		Levers:  []nemesis.Lever{nemesis.Processes},
//		Effects: func(string) []history.Effect { return []history.Effect{history.Freezes} },
//		Inject: func(ctx context.Context, c *cluster.Cluster, hit nemesis.Hit) (nemesis.Heal, error) {
//			heal := func(ctx context.Context) error { return c.Process.Resume(ctx, hit.Nodes[0]) }
//			return heal, c.Process.Pause(ctx, hit.Nodes[0])
//		},
//		Verify: func(_ context.Context, c *cluster.Cluster, hit nemesis.Hit) (string, bool) {
//			state := c.Process.State(hit.Nodes[0])
//			return "the process is " + state, state == "paused"
//		},
//	}
//
//	func TestNap(t *testing.T) {
//		nemesis.All = append(nemesis.All, nap)
//		whitewater.Test(t, whitewater.Config{
//			Driver:   memkv.Driver,
//			Scenario: "calm",
//			Change: func(s *scenarios.Scenario) {
//				s.Load.Duration, s.Load.Warmup = 2*time.Second, 0
//				s.Faults.At = []scenarios.Step{{Do: "nap", Target: "follower", T: time.Second, For: time.Second / 2}}
//				s.Faults.Overtime = time.Minute
//			},
//		})
//	}
//
// In a step, T is the time from the start of the load, and For is how long the fault lasts. Target, such as "leader", "minority", or "n2",
// decides which members are in hit.Nodes. The fault's fields have these jobs:
//
//   - Inject breaks the cluster through the levers of [cluster.Cluster], such as [cluster.Process] and [cluster.Network]. It returns
//     the function that heals the fault, even if it fails halfway.
//   - Levers lists the levers that the fault needs: nemesis.Processes for Process, and nemesis.Links for Network between members.
//   - Effects tells the checks what the fault does. Declare each effect that could make a correct store look wrong, but no others, because
//     each one can hide a violation. [history.Effects] explains them.
//   - Verify looks for evidence that the fault took effect. If it never finds any, the verdict is UNKNOWN.
//
// Custom faults and workloads only run in real time. With Config.Simulate, Test rejects them, and also built-in ones that you have changed.
//
// # A custom workload
//
// A workload is a workloads.Workload in the list workloads.All, and a scenario names it in Load.Workloads. New returns the generator
// of one worker, which gets the worker's last operation and returns its next request:
//
//	workloads.All = append(workloads.All, workloads.Workload{
//		Name:     "touch",
//		Prefix:   "touch/",
//		Params:   workloads.Params{Keys: 1},
//		Requests: map[string][]history.Kind{"": {history.Get, history.Put}},
//		New: func(p workloads.Params, worker int, _ any, _ *rand.Rand) workloads.Generator {
//			key, n := fmt.Sprintf("touch/%d", worker), 0
//			return func(last history.Op) (history.Request, bool) {
//				if last.Request.Kind == history.Put {
//					return history.Request{Kind: history.Get, Key: key}, true
//				}
//				n++
//				return history.Request{Kind: history.Put, Key: key, Value: fmt.Sprintf("%s.%d.%d", p.Run, worker, n)}, true
//			}
//		},
//	})
//
// Take all randomness from the *rand.Rand of math/rand/v2, and never write a value twice, because checks identify writes by their values.
// docs/EXTENDING.md has the other rules.
//
// # A run
//
// Outside of a test, [harness.Run] records a run in a new directory below Store. [harness.Judge] checks it, and writes the reports there:
//
//	s := scenarios.Default()
//	s.Seed = 1
//	s.Load.Rate, s.Load.Duration, s.Load.Warmup = 200, time.Second, 0
//	s.Faults = scenarios.Faults{Overtime: time.Minute} // no faults
//	recorded, err := harness.Run(ctx, harness.Config{Scenario: s, Driver: memkv.Driver, Store: dir})
//	if err != nil {
//		panic(err)
//	}
//	summary, err := harness.Judge(ctx, recorded, s, harness.KeepFailed, reports.Options{})
//	if err != nil {
//		panic(err)
//	}
//	fmt.Println(summary.Verdict)
//
// # Checking a history
//
// checker.Judge checks any history: that of a run, or one in the text format of docs/HISTORY.md. This one has a stale read, so the
// code prints "fail":
//
//	h, err := history.ParseHistory(`
//		p1 n1 [1ms 2ms] put x 1 -> ok rev=2
//		p1 n1 [3ms 4ms] put x 2 -> ok rev=3
//		p2 n3 [5ms 6ms] get x -> 1 mod=2 rev=2`)
//	if err != nil {
//		panic(err)
//	}
//	results := checker.Judge(context.Background(), h, []string{"linearizable"}, checker.Limits{})
//	fmt.Println(checker.Overall(results))
//
// docs/COMPATIBILITY.md says what later releases keep.
package whitewater
