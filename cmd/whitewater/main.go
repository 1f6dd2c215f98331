// Command whitewater tests and benchmarks Raft key-value stores: it runs a cluster, sends it requests, injects faults, and checks every answer.
package main

import (
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/drivers"
)

func main() {
	// Only this program starts these processes. The helpers that any program may need never get here; see package role.
	if harness.MaybeGenerate(drivers.All) || simulation.MaybeWork() || runner.MaybeWork(newRunner) || hosts.MaybeServe() {
		return
	}
	if ran, err := etcd.MaybeClient(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	} else if ran {
		return
	}
	os.Exit(execute(os.Args[1:], app{out: os.Stdout, err: os.Stderr, getenv: os.Getenv, environ: os.Environ()}))
}
