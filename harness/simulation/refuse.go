package simulation

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// ErrImpossible marks the error of a scenario that can't be simulated.
var ErrImpossible = errors.New("can't be simulated")

func impossible(what, why string) error { return fmt.Errorf("%s %w: %s", what, ErrImpossible, why) }

// Check returns why a scenario can't be simulated, or nil. store is that of its target file, or nil.
func Check(s *scenarios.Scenario, store *target.Store) error {
	if err := checkPlatform(platform.Name, runtime.GOARCH); err != nil {
		return err
	}
	if s.Seeded() {
		return impossible("data from target.from or load.fill", "simulated disks start empty")
	}
	for _, name := range s.Faults.Names() {
		if err := CheckFault(name); err != nil {
			return err
		}
	}
	if err := checkClaims(s.Claims); err != nil {
		return err
	}
	if store != nil {
		return checkStore(s, store)
	}
	if client := s.Target.Client; client != "" && client != ownClient {
		return impossible("client "+client, "only Whitewater's own client, and the Go client of a target file, run in simulated time")
	}
	if info, err := os.Stat(s.Target.Binary); s.Target.Name == etcdName && s.Target.Binary != "" && (err != nil || !info.IsDir()) {
		return impossible("binary "+s.Target.Binary, "the server is built from source; give the directory of a checkout of etcd, or a release with --etcd")
	}
	return nil
}

// ownClient is the name of Whitewater's own client.
const ownClient = "whitewater"

func checkPlatform(system, processor string) error {
	if system == "linux" && processor == "amd64" {
		return nil
	}
	return &cluster.EnvironmentError{
		Doing: "simulate", Err: fmt.Errorf("it needs linux/amd64, and this is %s/%s", system, processor),
		Hint: "use a container or a virtual machine, or run in real time",
	}
}

// CheckFault returns why a fault can't be simulated, or nil.
func CheckFault(name string) error {
	f, err := nemesis.Find(name)
	if err == nil && f.NotSimulated != "" {
		return impossible("the fault "+name, f.NotSimulated)
	}
	return err
}

func checkClaims(stated []scenarios.Claim) error {
	all, err := harness.ParseClaims(stated)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(all, func(c claims.Claim) bool { return !c.Metric.Counted && !c.Metric.Timeless }); i >= 0 {
		return impossible(fmt.Sprintf("the claim %q", all[i].Expr), "computing takes no simulated time, so speed can't be measured; leave it out (--no-claims)")
	}
	return nil
}

func checkStore(s *scenarios.Scenario, store *target.Store) error {
	switch {
	case store.API != "":
		return impossible(store.Name, "a target file with api: etcd has no client program to build")
	case store.Described != nil && store.Simulate.Server == "":
		return impossible(store.Name, "its server must be a Go package that the target file names as simulate.server")
	case store.Described == nil && (store.Simulate.Server == "" || store.Simulate.Client == ""):
		return impossible(store.Name, "its target file must name the Go packages of the server and of the client, as simulate.server and simulate.client")
	case s.Target.Client != "":
		return impossible("client "+s.Target.Client, "the client is the Go package that simulate.client names in the target file")
	}
	for _, command := range [][]string{store.Ready.Command, store.Leader.Command, store.Setup, store.Join.Command} {
		if len(command) > 0 && command[0] != store.Command[0] {
			return impossible("the command "+command[0], "ready, leader, and setup can only use HTTP, or the server's own program")
		}
	}
	return nil
}
