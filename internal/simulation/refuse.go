package simulation

import (
	"errors"
	"fmt"
	"runtime"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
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
		if err := checkFault(name); err != nil {
			return err
		}
	}
	if err := checkClaims(s.Claims); err != nil {
		return err
	}
	if client := s.Target.Client; client != "" && client != ownClient && (store == nil || store.API != "") {
		return impossible("client "+client, "only Whitewater's own client can connect to etcd in simulated time")
	}
	if store != nil && len(store.Command) == 0 {
		return impossible(store.Name, "its target file has no command")
	}
	if store != nil && store.Compose != nil && store.Compose.HasStaticAddresses {
		return impossible("ipv4_address in "+store.Compose.File(), "simulated hosts have fixed addresses")
	}
	if fit.TracedOf(s, store).Server {
		return checkTracedServer(s)
	}
	return nil
}

// ownClient is the name of Whitewater's own client.
const ownClient = "whitewater"

func checkPlatform(system, processor string) error {
	if lack := probes.SimulationOn(system, processor); lack != nil {
		return &cluster.EnvironmentError{Doing: "simulate", Err: errors.New(lack.Reason), Hint: lack.Remedy}
	}
	return nil
}

// checkFault returns why a fault can't be simulated, or nil.
func checkFault(name string) error {
	f, err := nemesis.Find(name)
	if err == nil && f.NotSimulated != "" {
		return impossible("the "+name+" fault", f.NotSimulated)
	}
	return err
}

func checkClaims(stated []scenarios.Claim) error {
	all, err := harness.ParseClaims(stated)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(all, func(c claims.Claim) bool { return !c.Metric.Counted && !c.Metric.Timeless }); i >= 0 {
		return impossible(fmt.Sprintf("the claim %q", all[i].Expr), "computing takes no simulated time, so speed can't be measured; skip the claim (--no-claims)")
	}
	return nil
}
