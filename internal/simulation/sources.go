package simulation

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// source says where a program comes from. It is a package of Whitewater or of its go.mod, a package as go build finds it in a folder, or a program of a
// release of etcd.
type source struct {
	title  string // for messages
	own    string
	folder string
	pkg    string
	tags   string // with commas between them
	// version takes the place of what go.mod says: a version of the package's module, MODULE@VERSION, or the absolute path of a checkout.
	version string
	release releases.Version
	program releases.Program
	server  bool // it gets coverage counters, and what debuggers need
	tracer  bool // it is the tracer, which is built without the overlay
	counted bool // it is a server that counts its work instead
}

const (
	etcdName = "etcd"
	// withoutGRPC is the build tag that leaves out the built-in client for gRPC.
	withoutGRPC = "whitewater_nogrpc"
	// withoutServer leaves out etcd's server. In a simulation, that is a program of its own.
	withoutServer = "whitewater_noserver"
	// withoutReports leaves out the code that judges a run and writes its reports. That happens outside of the simulation.
	withoutReports = "whitewater_noreports"
)

var (
	etcdHarness  = source{title: "Whitewater's harness", own: "./cmd/whitewater/simulated/etcd", tags: withoutServer + "," + withoutReports}
	storeHarness = source{title: "Whitewater's harness", own: "./cmd/whitewater/simulated/store", tags: withoutGRPC + "," + withoutReports}
	builtInEtcd  = source{title: "the built-in etcd", own: "./cluster/etcd/member/server", server: true}
	// builtInEtcdutl is a tool of our go.mod, so it shares most packages with the harness.
	builtInEtcdutl = source{title: "the built-in etcdutl", own: "go.etcd.io/etcd/etcdutl/v3", program: releases.Etcdutl}
)

// named is a source with the name that its program has in the simulation.
type named struct {
	as string
	source
}

// sourcesOf returns the programs that a run needs.
func sourcesOf(cfg Config, schedule nemesis.Schedule) ([]named, error) {
	s, store := cfg.Scenario, cfg.Target
	traced := fit.TracedOf(s, store)
	if store != nil {
		return sourcesOfStore(s, store, traced)
	}
	if !traits.Of(s.Target.Name).Has(traits.EtcdServer) {
		return []named{{harnessName, storeHarness}}, nil
	}
	server, restorer, err := etcdOf(s.Target)
	if err != nil {
		return nil, err
	}
	tool := restorer.program
	if traced.Server {
		server, restorer, tool = tracerSource, tracerSource, restorerBeside(s.Target.Binary)
	}
	others, err := otherEtcds(cfg)
	if err != nil {
		return nil, err
	}
	all := append([]named{{inside.Server, server}, {harnessName, etcdHarness}}, others...)
	if schedule.Needs(nemesis.Snapshots) {
		all = append(all, named{string(tool), restorer})
	}
	return all, nil
}

func sourcesOfStore(s *scenarios.Scenario, store *target.Store, traced fit.Traced) ([]named, error) {
	others, err := otherServers(store)
	if err != nil {
		return nil, err
	}
	server, err := serverOf(store.OwnBuild(), s.Target.Binary)
	if traced.Server {
		server = tracerSource
	}
	all, harness := append([]named{{inside.Server, server}}, others...), storeHarness
	switch {
	case store.API != "":
		harness = etcdHarness
	case traced.Client:
		all = append(all, named{inside.Client, tracerSource})
	case store.Described == nil:
		all = append(all, named{inside.Client, source{title: "the client", folder: store.Folder, pkg: store.Simulate.Client}})
	}
	if store.Described.Is(described.GRPC) {
		harness.tags = withoutReports
	}
	if traced.Commands {
		all = append(all, named{commandName, tracerSource})
	}
	return append(all, named{harnessName, harness}), err
}

// chosenVersion matches a version or a commit, with or without the path of a module.
var chosenVersion = regexp.MustCompile(`^(\w[\w.~/-]*@)?\w[\w.+-]*$`)

// serverOf returns the server of a target file. binary is the scenario's, which takes the place of simulate.version.
func serverOf(store *target.Store, binary string) (server source, err error) {
	build := store.Simulate
	server = source{title: "the server", folder: store.Folder, pkg: build.Server, tags: strings.Join(build.Tags, ","), version: cmp.Or(binary, build.Version), server: true}
	if server.version != "" {
		server.title += " (" + server.version + ")"
	}
	switch _, missing := os.Stat(binary); {
	case binary == "":
	case isDir(binary):
		server.version, err = filepath.Abs(binary)
	case missing == nil || !chosenVersion.MatchString(binary):
		err = impossible("binary "+binary, "the server is built from source; give a version such as v1.2.3, MODULE@VERSION, or the directory of a checkout")
	}
	return server, err
}

// etcdOf returns the server that members start with, and its program that restores snapshots.
func etcdOf(t scenarios.Target) (server, restorer source, err error) {
	switch {
	case t.Etcd != "":
		v, err := releases.Parse(t.Etcd)
		if err != nil {
			return server, restorer, err
		}
		programs := v.Programs()
		return ofRelease(v, releases.Etcd), ofRelease(v, programs[len(programs)-1]), nil
	case t.Binary == "":
		return builtInEtcd, builtInEtcdutl, nil
	}
	checkout, err := filepath.Abs(t.Binary)
	server = source{title: "etcd in " + t.Binary, folder: checkout, pkg: ".", server: true}
	tool := releases.Etcdctl
	if _, missing := os.Stat(filepath.Join(checkout, "server", "go.mod")); missing == nil { // from 3.5 on
		server.folder, tool = filepath.Join(checkout, "server"), releases.Etcdutl
	}
	return server, source{title: string(tool) + " in " + t.Binary, folder: filepath.Join(checkout, string(tool)), pkg: ".", program: tool}, err
}

func ofRelease(v releases.Version, p releases.Program) source {
	return source{title: string(p) + " " + string(v), release: v, program: p, server: p == releases.Etcd}
}
