package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// endpoints are the flags that reach an existing cluster, by etcdctl's names.
type endpoints struct {
	list                         *[]string
	write                        *bool
	quota                        units.Size
	files                        etcd.Files
	user, password, passwordFile string
}

func addEndpoints(cmd *cobra.Command) *endpoints {
	e := addAccess(cmd)
	e.list = cmd.Flags().StringSlice("endpoints", nil, "endpoints of an existing cluster to measure: host:port, https://host:port, or unix://path; one for each member, or a load balancer")
	e.write = cmd.Flags().Bool("allow-writes", false,
		"allow writes to the cluster at --endpoints, to keys that begin with "+benchPrefix+" (there must be none yet; they are removed afterwards)")
	cmd.Flags().Var(&e.quota, "quota", "storage quota of the cluster at --endpoints, such as 8GiB; default: what its members report, or else 2GiB")
	return e
}

// addAccess adds the flags by which an existing cluster lets one in.
func addAccess(cmd *cobra.Command) *endpoints {
	e := &endpoints{}
	f := cmd.Flags()
	f.StringVar(&e.files.CA, "cacert", "", "file with the CA certificates for an existing cluster; default: the system's")
	f.StringVar(&e.files.Cert, "cert", "", "file with the client certificate for an existing cluster; needs --key")
	f.StringVar(&e.files.Key, "key", "", "file with the private key of the client certificate")
	f.BoolVar(&e.files.SkipVerify, "insecure-skip-tls-verify", false, "do not verify the server's certificate")
	f.StringVar(&e.user, "user", "", "user of an existing cluster: NAME or NAME:PASSWORD")
	f.StringVar(&e.password, "password", "", "password of --user; a command line is visible to other users, so prefer --password-file or the environment variable")
	f.StringVar(&e.passwordFile, "password-file", "", "file with the password of --user")
	return e
}

// benchPrefix begins every key of the benchmarks' workloads.
const benchPrefix = "b/"

// use makes the runs those of the flags' cluster, if there is one. Nothing of it is broken, and nothing is written
// but keys with the benchmarks' prefix, if that is allowed. fromFile says that the scenario is the user's.
func (e *endpoints) use(cmd *cobra.Command, r *running, s *scenarios.Scenario, fromFile bool) error {
	if len(*e.list) == 0 {
		return e.unused(cmd)
	}
	if err := e.check(cmd, s); err != nil {
		return err
	}
	access, err := e.access()
	if err != nil {
		return usagef("--endpoints: %w", err)
	}
	access.Leader = s.Load.TargetLeader
	launch := func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, l, err := e.borrow(ctx, access, spec, cmd.ErrOrStderr())
		if err == nil && r.borrowed != nil {
			r.borrowed(l)
		}
		return c, err
	}
	switch {
	case onlyReads(s): // the harness makes sure that nothing is written
		access.Prefix = cmp.Or(s.Load.Keys.Prefix, s.Load.Keys.Key)
		launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
			return r.connectToRead(ctx, access, spec, s.Load.Keys)
		}
	case !*e.write && !slices.ContainsFunc(s.Load.Workloads, readsOnly):
		return usagef("--endpoints needs --allow-writes, because this benchmark writes keys that begin with %s, and removes them afterwards", benchPrefix)
	case !*e.write:
		return usagef("--endpoints needs --prefix PREFIX, to read keys that the cluster already has, or --allow-writes, to write keys that begin with %s and remove them afterwards", benchPrefix)
	}
	if err := removable(r, s); err != nil {
		return err
	}
	target := scenarios.Default().Target
	target.Name, target.Version, target.Client, target.Direct = "etcd", s.Target.Version, s.Target.Client, true
	if n := len(access.Endpoints); n%2 == 1 && n <= 9 { // what a scenario may say
		target.Nodes = n
	}
	own := s.Target
	if own.Nodes, own.Direct = target.Nodes, true; fromFile && !sameTarget(own, target) {
		r.note(fmt.Sprintf("the settings under target in %s had no effect, because the cluster at --endpoints is already running", s.Name))
	}
	s.Target, r.endpoints = target, access.Endpoints
	s.Load.Clients = units.Count{N: s.Load.Clients.For(len(access.Endpoints)), Most: s.Load.Clients.Most}
	r.elsewhere, r.etcdctl, r.quota = e.again(access), e.etcdctl(access), int64(min(e.quota, math.MaxInt64))
	r.driver = &cluster.Driver{Name: "etcd", Launch: launch}
	return nil
}

func sameTarget(a, b scenarios.Target) bool {
	return bytes.Equal((&scenarios.Scenario{Target: a}).YAML(), (&scenarios.Scenario{Target: b}).YAML())
}

// onlyReads reports whether a scenario reads keys that it hasn't written.
func onlyReads(s *scenarios.Scenario) bool { return s.Load.Keys.Prefix != "" || s.Load.Keys.Key != "" }

// readsOnly reports whether a workload can read such keys.
func readsOnly(workload string) bool {
	w, err := workloads.Find(workload)
	return err == nil && w.OnlyReads()
}

// endpointsVariable is where etcdctl looks for its cluster. Whitewater doesn't, because a benchmark must not reach a cluster by accident.
const endpointsVariable = "ETCDCTL_ENDPOINTS"

// unused returns an error if there are flags for an existing cluster, but no endpoints.
func (e *endpoints) unused(cmd *cobra.Command) error {
	why := fmt.Sprintf(`needs --endpoints; to use the cluster of etcdctl, pass --endpoints "$%s"`, endpointsVariable)
	if *e.write {
		return usagef("--allow-writes %s", why)
	}
	return given(cmd, why, "prefix", "quota", "cacert", "cert", "key", "insecure-skip-tls-verify", "user", "password", "password-file")
}

// noteUnusedEndpoints has the results say so if the environment names a cluster that isn't the one under test.
func (r *running) noteUnusedEndpoints(getenv func(string) string) {
	named := strings.Split(getenv(endpointsVariable), ",")
	switch {
	case named[0] == "":
	case r.endpoints == nil:
		r.note(fmt.Sprintf(`%s is set, but wasn't used: Whitewater started a cluster of its own. To measure that one, use bench --endpoints "$%[1]s"`, endpointsVariable))
	case slices.ContainsFunc(r.endpoints, func(e string) bool { return !slices.Contains(named, e) }):
		r.note(endpointsVariable + " is set, but wasn't used: --endpoints names other addresses")
	}
}

// check returns an error if flags or the scenario ask for something that an existing cluster rules out.
func (e *endpoints) check(cmd *cobra.Command, s *scenarios.Scenario) error {
	launching := []string{"hosts", "kube", "namespace", "image", "fill", "maelstrom"}
	for _, f := range without(runner.ClusterFlags, "client") {
		launching = append(launching, f.Name)
	}
	const running = "cannot be used with --endpoints: that cluster is already running"
	if err := cmp.Or(given(cmd, running, launching...), refuse(cmd, running, "keep")); err != nil {
		return err
	}
	socket := slices.ContainsFunc(*e.list, func(endpoint string) bool { return socketOf(endpoint) != "" })
	switch other := s.Target.Client; {
	case s.Seeded():
		return usagef("load.fill and target.from %s", running)
	case len(s.Sites) > 0:
		return usagef("sites %s", running)
	case socket && runner.HasClientProgram(s):
		return usagef("--client %s cannot be used with a Unix socket: client programs get host:port", other)
	case onlyReads(s):
		return refuse(cmd, "would have no effect: this benchmark writes nothing", "quota")
	}
	return nil
}

// socketOf returns the path of an endpoint that is a Unix socket, or "".
func socketOf(endpoint string) string {
	if scheme, path, _ := strings.Cut(endpoint, ":"); scheme == "unix" || scheme == "unixs" {
		return strings.TrimPrefix(path, "//")
	}
	return ""
}

// removable returns an error if a scenario would leave something on an existing cluster that can't be removed afterwards.
func removable(r *running, s *scenarios.Scenario) error {
	if len(s.Load.Requests) > 0 {
		return usagef("--endpoints: scenario %s has load.requests, which may change any key; it needs a cluster that Whitewater starts", s.Name)
	}
	for _, name := range s.Load.Workloads {
		w, err := workloads.Find(name)
		if err != nil {
			return usage(err)
		}
		if w.Prefix != benchPrefix {
			return usagef("--endpoints: workload %s of scenario %s writes keys that do not begin with %s; allowed workloads: %s", name, s.Name, benchPrefix, strings.Join(confined(), ", "))
		}
		if other := s.Target.Client; runner.HasClientProgram(s) && slices.Contains(w.Sends(s.Load.Mix), history.Grant) {
			return usagef("--endpoints: workload %s needs leases, and those of --client %s could not be removed afterwards", name, other)
		}
		if r.Generators > 1 && slices.Contains(w.Sends(s.Load.Mix), history.Grant) {
			return usagef("--endpoints: workload %s needs leases, and those of several --generators could not be removed afterwards", name)
		}
	}
	if strings.HasPrefix(s.Target.Client, "clientv3-leasing") {
		return usagef("--endpoints: --client %s writes keys that do not begin with %s", s.Target.Client, benchPrefix)
	}
	return nil
}

// confined are the workloads that write nothing but keys with the benchmarks' prefix.
func confined() (names []string) {
	for _, w := range workloads.All {
		if w.Prefix == benchPrefix {
			names = append(names, w.Name)
		}
	}
	return names
}

// given is the error of a flag that is set and must not be.
func given(cmd *cobra.Command, why string, flags ...string) error {
	for _, name := range flags {
		if cmd.Flags().Changed(name) {
			return usagef("--%s %s", name, why)
		}
	}
	return nil
}

// access reads what the flags name. A password is never part of an error.
func (e *endpoints) access() (etcd.Access, error) {
	a := etcd.Access{Endpoints: *e.list, Password: e.password, Prefix: benchPrefix}
	name, password, found := strings.Cut(e.user, ":")
	a.User = name
	switch {
	case found:
		a.Password = password
	case e.password == "" && e.passwordFile != "":
		text, err := os.ReadFile(e.passwordFile)
		if err != nil {
			return a, fmt.Errorf("--password-file: %w", err)
		}
		a.Password = strings.TrimRight(string(text), "\r\n")
	}
	var err error
	if a.TLS, err = e.files.Load(); err != nil {
		return a, err
	}
	a.Files = e.files
	for _, path := range []*string{&a.Files.CA, &a.Files.Cert, &a.Files.Key} {
		*path = absolute(*path)
	}
	if err := a.Check(); err != nil {
		return a, err
	}
	if a.User == "" && e.user != "" || a.User == "" && e.passwordFile != "" {
		return a, errors.New("password without a user: add --user NAME")
	}
	if a.User != "" && a.Password == "" {
		return a, fmt.Errorf("user %s: missing password; use --password-file, or the variable %s", a.User, variable("password"))
	}
	return a, nil
}

// again is the part of a command line that reaches the cluster another time, without what is secret.
func (e *endpoints) again(a etcd.Access) string {
	words := []string{"--endpoints", strings.Join(a.Endpoints, ",")}
	if *e.write {
		words = append(words, "--allow-writes")
	}
	if e.quota > 0 {
		words = append(words, "--quota", e.quota.String())
	}
	return e.withAccess(words, a.User, e.passwordFile)
}

// etcdctl is the beginning of a command that maintains the cluster. If the cluster has users, only root may do that.
func (e *endpoints) etcdctl(a etcd.Access) string {
	user := ""
	if a.User != "" {
		user = "root"
	}
	return e.withAccess([]string{"etcdctl", "--endpoints", strings.Join(a.Endpoints, ",")}, user, "")
}

// withAccess adds the flags for TLS and the login to a command line, and quotes it for a shell.
func (e *endpoints) withAccess(words []string, user, passwordFile string) string {
	for _, pair := range [][2]string{
		{"--cacert", e.files.CA}, {"--cert", e.files.Cert}, {"--key", e.files.Key}, {"--user", user}, {"--password-file", passwordFile},
	} {
		if pair[1] != "" {
			words = append(words, pair[0], pair[1])
		}
	}
	if e.files.SkipVerify {
		words = append(words, "--insecure-skip-tls-verify")
	}
	for i, word := range words {
		words[i] = quoted(word)
	}
	return strings.Join(words, " ")
}

// connectToRead connects to an existing cluster, of which only keys with the access's prefix are read.
func (r *running) connectToRead(ctx context.Context, access etcd.Access, spec cluster.Spec, keys scenarios.Keys) (*cluster.Cluster, error) {
	c, err := etcd.Connect(ctx, access, spec)
	if err != nil {
		return nil, err
	}
	if c.Prefix = access.Prefix; keys.Key == "" {
		return c, nil
	}
	res, err := ask(ctx, c, history.Request{Kind: history.Range, Key: keys.Key, End: cmp.Or(keys.RangeEnd, keys.Key+"\x00"), CountOnly: true, Serializable: true})
	if err == nil && res.Count == 0 {
		r.note(fmt.Sprintf("the reads of %q found nothing: the cluster had no such key", keys.Key))
	}
	return c, nil // if the member refuses, the load shows that
}

// borrow connects to an existing cluster, for as long as a benchmark takes. What it takes to clean up there is
// written down first.
func (e *endpoints) borrow(ctx context.Context, access etcd.Access, spec cluster.Spec, stderr io.Writer) (*cluster.Cluster, *loan, error) {
	c, err := etcd.Connect(ctx, access, spec)
	if refusal, ok := errors.AsType[*cluster.EnvironmentError](err); ok && strings.HasSuffix(refusal.Err.Error(), "permission denied") {
		refusal.Hint = permitted
	}
	if err != nil {
		return nil, nil, err
	}
	l := &loan{access: access, run: spec.Dir, own: spec.Own, err: stderr}
	l.cluster, err = vacant(ctx, c, filepath.Dir(filepath.Dir(spec.Dir)))
	if err == nil {
		err = l.note(e)
	}
	if err != nil {
		return nil, nil, errors.Join(err, c.Close())
	}
	c.Prefix = benchPrefix
	dial, end := c.Dial, c.Close
	c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return &tenant{client, l}, nil
	}
	repay := sync.OnceValue(func() error { return l.repay(context.WithoutCancel(ctx)) })
	c.CleanUp = func() { _ = repay() } // Close returns the error
	c.Close = func() error { return errors.Join(repay(), end()) }
	return c, l, nil
}

// vacant makes sure that there is nothing where the benchmark will write, and returns the cluster's ID.
func vacant(ctx context.Context, c *cluster.Cluster, root string) (id uint64, err error) {
	res, err := ask(ctx, c, history.Request{Kind: history.Range, Key: benchPrefix, End: "b0", Limit: 1})
	if err != nil || res.Count == 0 {
		return res.Header.Cluster, err
	}
	hint := "whitewater did not write them; remove them first, or measure another cluster"
	if run, running := leftBy(root, res.KVs[0].Value); running {
		hint = fmt.Sprintf("run %s is still running there: wait until it has finished", run)
	} else if run != "" {
		hint = fmt.Sprintf("run %s left them: %s cleanup%s removes them", run, invocation(), storeOption(root))
	}
	return 0, &cluster.EnvironmentError{Doing: "look for keys that begin with " + benchPrefix, Err: fmt.Errorf("found %d", res.Count), Hint: hint}
}

// permitted is all that a benchmark's user must be allowed to do.
const permitted = "the user must be allowed to read and write keys that begin with " + benchPrefix

// ask sends one request through a member: again if the member no longer knew the token, because then it did nothing.
func ask(ctx context.Context, c *cluster.Cluster, req history.Request) (history.Result, error) {
	node := c.Nodes[0]
	client, err := c.Dial(ctx, node)
	if err != nil {
		return history.Result{}, err
	}
	res := client.Do(ctx, req)
	if res.Outcome == history.Fail && strings.HasSuffix(res.Error, " token") {
		res = client.Do(ctx, req)
	}
	err = client.Close()
	if res.Outcome != history.OK {
		refusal := &cluster.EnvironmentError{Doing: fmt.Sprintf("%s at %s", strings.TrimSpace(req.String()), c.Endpoints[node]), Err: errors.New(res.Error)}
		if res.Error == history.PermissionDenied {
			refusal.Hint = permitted
		}
		err = errors.Join(refusal, err)
	}
	return res, err
}
