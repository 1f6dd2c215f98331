// Package traits says what stores and workloads are like, so that no other package has to know them by name.
package traits

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/yamlfile"
)

// The traits of stores. Runs record them, so their values never change.
const (
	// InProcess says that the members run inside the harness's process. They share its heap, and have no sockets, machines, or settings.
	InProcess = "in-process"
	// Processes says that the members are server processes with sockets and files. They have builds, and the machine's limits apply.
	Processes = "processes"
	// Described says that a target file decides how members start, and which settings and requests they have.
	Described = "described"
	// UnknownSpeed says that the store may be much slower than etcd, so a run in real time measures its capacity and its start-up time.
	UnknownSpeed = "unknown-speed"
	// EtcdAPI says that the store has etcd's data model: revisions, transactions, leases, and watches. It can't append by itself.
	EtcdAPI = "etcd-api"
	// EtcdServer says that the members are etcd's own server, with its releases, flags, data files, proxy, promises, and known bugs.
	EtcdServer = "etcd-server"
	// FullClient says that the driver's client can send any call of the API, cancel requests, and run in other processes.
	FullClient = "full-client"
	// Imported says that another tool has run the store and recorded its history, so little is known about either.
	Imported = "imported"
)

// Set has the traits of one store.
type Set []string

// Has reports whether a trait is in the set.
func (s Set) Has(trait string) bool { return slices.Contains(s, trait) }

// The kinds of stores. Any other driver has no traits, so nothing is assumed about it.
var (
	drivers = map[string]Set{
		"etcd":   {Processes, EtcdAPI, EtcdServer, FullClient},
		"memkv":  {InProcess, EtcdAPI},
		"import": {Imported},
	}
	targetFile = Set{Processes, Described, UnknownSpeed}
)

// Of returns the traits of a scenario's target: the name of a driver, or the path of a target file. Don't pass the name that a cluster or a
// history has for its store, because a target file may call itself anything.
func Of(target string) Set {
	if IsTargetFile(target) {
		return slices.Clone(targetFile)
	}
	return slices.Clone(drivers[target])
}

// OfDriver returns the traits of the store that a driver launches for a scenario's target. Unless that is a target file, the driver decides,
// because a Go program may run a scenario with any driver.
func OfDriver(target, driver string) Set {
	if IsTargetFile(target) {
		return Of(target)
	}
	return slices.Clone(drivers[driver])
}

// MaelstromPrefix begins a target that is the command of a Maelstrom node. It stands for a target file.
const MaelstromPrefix = "maelstrom:"

// IsTargetFile reports whether a scenario's target is the path of a target file, or stands for one.
func IsTargetFile(target string) bool {
	return yamlfile.HasExtension(target) || strings.HasPrefix(target, MaelstromPrefix)
}
