package existing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/followup"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Cluster says how to reach an existing cluster, and what a benchmark may do there.
type Cluster struct {
	Endpoints                    []string
	AllowWrites                  bool
	Quota                        units.Size // 0 = what its members report
	Files                        etcd.Files
	User, Password, PasswordFile string

	Log      io.Writer
	Note     func(...string) // adds sentences to the results
	Borrowed func(*Loan)     // is told when a run begins to write

	// Use sets these. The commands have nothing secret.
	Driver  cluster.Driver
	Flags   string // that reach the cluster again
	Etcdctl string // etcdctl with those flags; "" = the store has another API
}

// Prefix begins every key of the benchmarks' workloads.
const Prefix = "b/"

// Running ends the error of a setting for the launch of a cluster.
const Running = "cannot be used with --endpoints: that cluster is already running"

// Use makes a scenario one for the cluster. Nothing of it is broken, and nothing is written but keys with the benchmarks'
// prefix, if that is allowed. fromFile says that the scenario is the user's. described is its target file, or nil.
func (e *Cluster) Use(s *scenarios.Scenario, described *target.Store, generators int, fromFile bool) error {
	socket := slices.ContainsFunc(e.Endpoints, func(endpoint string) bool { return socketOf(endpoint) != "" })
	switch scheme := foreignScheme(e.Endpoints); {
	case scheme != "":
		return failure.Usagef("--endpoints: the scheme %s:// isn't supported: write host:port, or https://host:port for TLS, "+
			"and describe the store with --target FILE (docs/BENCH.md)", scheme)
	case s.Seeded():
		return failure.Usagef("load.fill and target.from %s", Running)
	case len(s.Sites) > 0:
		return failure.Usagef("sites %s", Running)
	case socket && runner.HasClientProgram(s):
		return failure.Usagef("--client %s cannot be used with a Unix socket: client programs get host:port", s.Target.Client)
	}
	access, err := e.access()
	if err != nil {
		return failure.Usagef("--endpoints: %w", err)
	}
	size := len(access.Endpoints)
	if s.Load.TargetLeader {
		size++ // the leader is added if it isn't among the endpoints
	}
	if err := runner.CheckClaimedMembers(s, size); err != nil {
		return err
	}
	if described == nil || described.API == target.EtcdAPI {
		err = e.useEtcd(s, described, access, generators)
	} else {
		err = e.useTargetFile(s, described, access)
	}
	if err != nil {
		return err
	}
	running := scenarios.Default().Target
	running.Name, running.Version, running.Client, running.Direct = "etcd", s.Target.Version, s.Target.Client, true
	if described != nil {
		running = scenarios.Target{Name: s.Target.Name, Nodes: running.Nodes, Client: s.Target.Client, Direct: true, FileSystem: running.FileSystem}
	}
	if n := len(access.Endpoints); n%2 == 1 && n <= 9 { // what a scenario may say
		running.Nodes = n
	}
	own := s.Target
	own.Nodes, own.Direct = running.Nodes, true
	if fromFile && !sameTarget(own, running) {
		e.Note(fmt.Sprintf("the settings under target in %s had no effect, because the cluster at --endpoints is already running", s.Name))
	}
	s.Target = running
	s.Load.Clients = units.Count{N: s.Load.Clients.For(len(access.Endpoints)), Most: s.Load.Clients.Most}
	e.Flags = e.again(access)
	return nil
}

// useEtcd sets the driver for a cluster with etcd's API. described may be nil.
func (e *Cluster) useEtcd(s *scenarios.Scenario, described *target.Store, access etcd.Access, generators int) error {
	access.Leader = s.Load.TargetLeader
	connect := func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		if OnlyReads(s) {
			return e.connectToRead(ctx, access, spec, s.Load.Keys)
		}
		return e.borrow(ctx, access, spec)
	}
	switch {
	case OnlyReads(s): // the harness makes sure that nothing is written
		access.Prefix = cmp.Or(s.Load.Keys.Prefix, s.Load.Keys.Key)
	case !e.AllowWrites && !slices.ContainsFunc(s.Load.Workloads, readsOnly):
		return failure.Usagef("--endpoints needs --allow-writes, because this benchmark writes keys that start with %s, and removes them afterwards", Prefix)
	case !e.AllowWrites:
		return failure.Usagef("--endpoints needs --prefix PREFIX, to read keys that the cluster already has, or --allow-writes, to write keys that start with %s and remove them afterwards", Prefix)
	}
	if err := removable(s, generators, confined()); err != nil {
		return err
	}
	e.Etcdctl, e.Driver = e.etcdctl(access), cluster.Driver{Name: "etcd", Launch: connect}
	if described != nil {
		e.Driver = driverOf(described, s.Load.Level, connect)
	}
	e.keepSecret(access)
	return nil
}

// keepSecret adds the password to the secrets of the driver's runs.
func (e *Cluster) keepSecret(access etcd.Access) {
	e.Driver.Secrets = secrets.Union(e.Driver.Secrets, secrets.Values{"WHITEWATER_PASSWORD": access.Password})
}

func sameTarget(a, b scenarios.Target) bool {
	return bytes.Equal((&scenarios.Scenario{Target: a}).YAML(), (&scenarios.Scenario{Target: b}).YAML())
}

// OnlyReads reports whether a scenario reads keys that it hasn't written.
func OnlyReads(s *scenarios.Scenario) bool { return s.Load.Keys.Prefix != "" || s.Load.Keys.Key != "" }

// readsOnly reports whether a workload can read such keys.
func readsOnly(workload string) bool {
	w, err := workloads.Find(workload)
	return err == nil && w.OnlyReads()
}

// foreignScheme returns the first scheme among some endpoints that belongs to another store, or "".
func foreignScheme(endpoints []string) string {
	for _, endpoint := range endpoints {
		scheme, _, found := strings.Cut(endpoint, "://")
		if found && slices.Contains([]string{"redis", "rediss", "valkey", "consul", "nats", "zk", "mongodb"}, scheme) {
			return scheme
		}
	}
	return ""
}

// socketOf returns the path of an endpoint that is a Unix socket, or "".
func socketOf(endpoint string) string {
	if scheme, path, _ := strings.Cut(endpoint, ":"); scheme == "unix" || scheme == "unixs" {
		return strings.TrimPrefix(path, "//")
	}
	return ""
}

// removable returns an error if a scenario would leave something on an existing cluster that can't be removed afterwards. allowed are the
// workloads whose keys the cleanup finds.
func removable(s *scenarios.Scenario, generators int, allowed []string) error {
	if len(s.Load.Program) > 0 {
		return failure.Usagef("--endpoints: scenario %s has load.program, which may change anything; "+
			"it needs a cluster that Whitewater starts", s.Name)
	}
	if len(s.Load.Requests) > 0 {
		return failure.Usagef("--endpoints: scenario %s has load.requests, which may change any key; it needs a cluster that Whitewater starts", s.Name)
	}
	for _, name := range s.Load.Workloads {
		w, err := workloads.Find(name)
		if err != nil {
			return failure.Usage(err)
		}
		if !slices.Contains(allowed, w.Name) {
			return failure.Usagef("--endpoints: workload %s of scenario %s writes keys that do not start with %s; allowed workloads: %s", name, s.Name, Prefix, strings.Join(allowed, ", "))
		}
		if other := s.Target.Client; runner.HasClientProgram(s) && slices.Contains(w.Sends(s.Load.Mix), history.Grant) {
			return failure.Usagef("--endpoints: workload %s needs leases, and those of --client %s could not be removed afterwards", name, other)
		}
		if generators > 1 && slices.Contains(w.Sends(s.Load.Mix), history.Grant) {
			return failure.Usagef("--endpoints: workload %s needs leases, and those of several --generators could not be removed afterwards", name)
		}
	}
	if strings.HasPrefix(s.Target.Client, "clientv3-leasing") {
		return failure.Usagef("--endpoints: --client %s writes keys that do not start with %s", s.Target.Client, Prefix)
	}
	return nil
}

// confined are the workloads that write nothing but keys with the benchmarks' prefix.
func confined() (names []string) {
	for _, w := range workloads.All {
		if w.Prefix == Prefix {
			names = append(names, w.Name)
		}
	}
	return names
}

// access reads what the flags name. A password is never part of an error.
func (e *Cluster) access() (etcd.Access, error) {
	a := etcd.Access{Endpoints: e.Endpoints, Password: e.Password, Prefix: Prefix}
	name, password, found := strings.Cut(e.User, ":")
	a.User = name
	switch {
	case found:
		a.Password = password
	case e.Password == "" && e.PasswordFile != "":
		text, err := os.ReadFile(e.PasswordFile)
		if err != nil {
			return a, fmt.Errorf("--password-file: %w", err)
		}
		a.Password = strings.TrimRight(string(plaintext.Decode(text)), "\r\n")
	}
	var err error
	if a.TLS, err = e.Files.Load(); err != nil {
		return a, err
	}
	a.Files = e.Files
	for _, path := range []*string{&a.Files.CA, &a.Files.Cert, &a.Files.Key} {
		*path = followup.Absolute(*path)
	}
	if err := a.Check(); err != nil {
		return a, err
	}
	if a.User == "" && e.User != "" || a.User == "" && e.PasswordFile != "" {
		return a, errors.New("password without a user: add --user NAME")
	}
	if a.User != "" && a.Password == "" {
		return a, fmt.Errorf("user %s: missing password; use --password-file, or the variable %s", a.User, "WHITEWATER_PASSWORD")
	}
	return a, nil
}

// again is the part of a command line that reaches the cluster another time, without what is secret.
func (e *Cluster) again(a etcd.Access) string {
	words := []string{"--endpoints", strings.Join(a.Endpoints, ",")}
	if e.AllowWrites {
		words = append(words, "--allow-writes")
	}
	if e.Quota > 0 {
		words = append(words, "--quota", e.Quota.String())
	}
	return e.withAccess(words, a.User, e.PasswordFile)
}

// etcdctl is the beginning of a command that maintains the cluster. If the cluster has users, only root may do that.
func (e *Cluster) etcdctl(a etcd.Access) string {
	user := ""
	if a.User != "" {
		user = "root"
	}
	return e.withAccess([]string{"etcdctl", "--endpoints", strings.Join(a.Endpoints, ",")}, user, "")
}

// withAccess adds the flags for TLS and the login to a command line, and quotes it for a shell.
func (e *Cluster) withAccess(words []string, user, passwordFile string) string {
	for _, pair := range [][2]string{
		{"--cacert", e.Files.CA}, {"--cert", e.Files.Cert}, {"--key", e.Files.Key}, {"--user", user}, {"--password-file", passwordFile},
	} {
		if pair[1] != "" {
			words = append(words, pair[0], pair[1])
		}
	}
	if e.Files.SkipVerify {
		words = append(words, "--insecure-skip-tls-verify")
	}
	for i, word := range words {
		words[i] = escape.Shell(word)
	}
	return strings.Join(words, " ")
}
