package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/existing"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func addEndpoints(cmd *cobra.Command) *existing.Cluster {
	e := addAccess(cmd)
	cmd.Flags().StringSliceVar(&e.Endpoints, "endpoints", nil, "endpoints of an existing cluster to measure: host:port, https://host:port, or unix://path; one for each member, or a load balancer")
	cmd.Flags().BoolVar(&e.AllowWrites, "allow-writes", false,
		"allow writes to the cluster at --endpoints, to keys that start with "+existing.Prefix+" (there must be none yet), or with a new prefix for a target file; they are removed afterwards")
	cmd.Flags().Var(&e.Quota, "quota", "storage quota or memory limit of the cluster at --endpoints, such as 8GiB; default: what its members report, or else 2GiB")
	return e
}

// addAccess adds the flags by which an existing cluster lets one in.
func addAccess(cmd *cobra.Command) *existing.Cluster {
	e := &existing.Cluster{}
	f := cmd.Flags()
	f.StringVar(&e.Files.CA, "cacert", "", "file with the CA certificates for an existing cluster; default: the system's")
	f.StringVar(&e.Files.Cert, "cert", "", "file with the client certificate for an existing cluster; needs --key")
	f.StringVar(&e.Files.Key, "key", "", "file with the private key of the client certificate")
	f.BoolVar(&e.Files.SkipVerify, "insecure-skip-tls-verify", false, "do not verify the server's certificate")
	f.StringVar(&e.User, "user", "", "user of an existing cluster: NAME or NAME:PASSWORD")
	f.StringVar(&e.Password, "password", "", "password of --user; a command line is visible to other users, so prefer --password-file or the environment variable")
	f.StringVar(&e.PasswordFile, "password-file", "", "file with the password of --user")
	return e
}

// endpointsVariable is where etcdctl looks for its cluster. Whitewater doesn't, because a benchmark must not reach a cluster by accident.
const endpointsVariable = "ETCDCTL_ENDPOINTS"

// noteUnusedEndpoints has the results say so if the environment names a cluster that isn't the one under test.
func (r *running) noteUnusedEndpoints(getenv func(string) string) {
	named := strings.Split(getenv(endpointsVariable), ",")
	switch {
	case named[0] == "", r.existing.Endpoints != nil && r.existing.Etcdctl == "":
	case r.existing.Endpoints == nil:
		r.note(fmt.Sprintf(`%s is set, but wasn't used: Whitewater started its own cluster. To measure the existing cluster, use bench --endpoints "$%[1]s"`, endpointsVariable))
	case slices.ContainsFunc(r.existing.Endpoints, func(e string) bool { return !slices.Contains(named, e) }):
		r.note(endpointsVariable + " is set, but wasn't used: --endpoints names other addresses")
	}
}

// given is the error of a flag that is set and must not be. Spelling out its default is harmless.
func given(cmd *cobra.Command, why string, flags ...string) error {
	for _, name := range flags {
		if f := cmd.Flags().Lookup(name); f != nil && f.Changed && !hasDefault(f) {
			return usagef("--%s %s", name, why)
		}
	}
	return nil
}

// useExisting makes the runs those of the flags' cluster, if there is one. fromFile says that the scenario is the user's.
func (r *running) useExisting(cmd *cobra.Command, e *existing.Cluster, s *scenarios.Scenario, fromFile bool) error {
	if len(e.Endpoints) == 0 {
		why := fmt.Sprintf(`needs --endpoints; to use the cluster of etcdctl, pass --endpoints "$%s"`, endpointsVariable)
		if e.AllowWrites {
			return usagef("--allow-writes %s", why)
		}
		return given(cmd, why, "prefix", "quota", "cacert", "cert", "key", "insecure-skip-tls-verify", "user", "password", "password-file")
	}
	for _, name := range []string{"nodes", "direct"} { // even their defaults may be untrue of a running cluster
		if typed(cmd, name) {
			return usagef("--%s %s", name, existing.Running)
		}
	}
	launching := strings.Fields("hosts kube namespace image fill maelstrom " + namesOf(without(runner.ClusterFlags, "client", "target")))
	if !traits.Of(s.Target.Name).Has(traits.Described) {
		launching = append(launching, "target")
	}
	if err := cmp.Or(given(cmd, existing.Running, launching...), refuse(cmd, existing.Running, "keep")); err != nil {
		return err
	}
	if existing.OnlyReads(s) && typed(cmd, "quota") {
		return usagef("--quota would have no effect: this benchmark writes nothing")
	}
	r.existing, e.Log, e.Note = e, cmd.ErrOrStderr(), r.note
	described, err := r.Store(s.Target.Name)
	if err != nil {
		return err
	}
	return e.Use(s, described, r.Generators, fromFile)
}
