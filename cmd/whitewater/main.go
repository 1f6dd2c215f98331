// Command whitewater tests and benchmarks Raft key-value stores: it runs a cluster, sends it requests, injects faults, and checks every answer.
package main

import (
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
	"github.com/whitewater-kv/whitewater/internal/stores/maelstrom"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

func main() {
	// These come first, because workers and agents can only start the roles whose functions have been called.
	if code, ran := container.MaybeEnter(); ran {
		os.Exit(code)
	}
	if members.MaybeEnter() || netns.MaybeKeep() || clocks.MaybeTick() {
		return
	}
	if harness.MaybeGenerate(drivers.All) || simulation.MaybeWork() || runner.MaybeWork(newRunner) || hosts.MaybeServe() || member.MaybeMain() {
		return
	}
	if code, ran := maelstrom.MaybeBridge(); ran {
		os.Exit(code)
	}
	if ran, err := etcd.MaybeClient(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	} else if ran {
		return
	}
	os.Exit(execute(os.Args[1:], app{out: os.Stdout, err: os.Stderr, getenv: os.Getenv, environ: os.Environ()}))
}
