//go:build unix

package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

const redisBench = "bench bench-puts --target kv.yaml -q --allow-writes --timeout 1m --warmup 0s --endpoints "

func askRedis(t *testing.T, address, command string) string {
	t.Helper()
	out, err := redisCLI(address, strings.Fields(command)...)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(out)
}

func TestRunningRedisLimits(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Redis")
	address := stockRedis.start(t, 1, ", --maxmemory, 20mb, --maxclients, 50").Endpoints["n1"]
	w, bench := newWorkspace(t, stockRedis.targetFile), redisBench+address+" --key-space-size 10 --total 500"
	askRedis(t, address, "ACL SETUSER blind on >secret ~* +@all -info")
	askRedis(t, address, "ACL SETUSER keeper on >secret ~* +@all -del")
	w.expect(5, bench+" --clients 60", "of its 50 connections")
	w.expect(5, bench+" --clients 4 --user blind:secret", "isn't allowed to run INFO")
	w.expect(5, bench+" --clients 4 --user keeper:secret", "nothing was written")
	if stats := askRedis(t, address, "INFO commandstats"); strings.Contains(stats, "cmdstat_set") {
		t.Errorf("refused benchmarks have written:\n%s", stats)
	}
	w.expect(0, bench+" --clients 4 --val-size 100KB", "PASS") // it writes 50 MB, but overwrites take no space
	w.expect(0, bench+" --clients 4 --user blind:secret --quota 15MB", "PASS")
	w.expect(0, bench+" --rate 5000/s", "PASS") // its 64 clients are more than the server accepts
	if keys, stats := askRedis(t, address, "DBSIZE"), askRedis(t, address, "INFO stats"); keys != "0" || !strings.Contains(stats, "rejected_connections:0") {
		t.Errorf("%s keys are left:\n%s", keys, stats)
	}
}

// Without maxmemory, Redis only reports its host's memory, of which a container may get very little.
func TestRunningRedisWithoutMaxmemory(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Redis")
	address := stockRedis.start(t, 1, "").Endpoints["n1"]
	w := newWorkspace(t, stockRedis.targetFile)
	large := redisBench + address + " --clients 4 --key-space-size 1200 --total 1200 --val-size 100KiB"
	w.expect(5, large, "reports no limit, so a benchmark adds at most 102")
	w.expect(0, large+" --quota 1GiB", "PASS")
	w.expect(0, redisBench+address+" --total 500", "PASS")
}

// A primary's replication backlog grows with every write, even if its data doesn't.
func TestRunningRedisWithAReplica(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Redis")
	c := stockRedis.start(t, 2, ", --maxmemory, 16mb, --repl-backlog-size, 16mb")
	primary := c.Endpoints["n1"]
	askRedis(t, c.Endpoints["n2"], "REPLICAOF "+strings.Replace(primary, ":", " ", 1))
	eventually(t, func() error {
		if info := askRedis(t, primary, "INFO replication"); !strings.Contains(info, "repl_backlog_active:1") {
			return errors.New(info)
		}
		return nil
	})
	newWorkspace(t, stockRedis.targetFile).expect(5, redisBench+primary+" --key-space-size 10", "the load wasn't started")
}

func TestRunningRedisWithoutInfoOrDel(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Redis")
	address := stockRedis.start(t, 1, ", --rename-command, INFO, hiddeninfo, --rename-command, DEL, hiddendel").Endpoints["n1"]
	for _, warning := range []string{"pass its free memory as --quota", "to have them removed, add a delete"} {
		newWorkspace(t, stockRedis.targetFile).expect(0, redisBench+address+" --total 200", warning)
	}
}

// If the store fills up for another reason, the load stops, and the keys that it has lost are no violation.
func TestRunningRedisFillsUp(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Redis")
	for _, policy := range []string{"allkeys-random", "noeviction"} {
		address := stockRedis.start(t, 1, ", --maxmemory, 50mb, --maxmemory-policy, "+policy).Endpoints["n1"]
		w := newWorkspace(t, stockRedis.targetFile)
		var running sync.WaitGroup
		running.Go(func() {
			w.expect(5, redisBench+address+" --key-space-size 100 --rate 500/s --duration 5m", "ENVIRONMENT")
		})
		w.awaitLoad()
		askRedis(t, address, "CONFIG SET maxmemory 1")
		running.Wait()
		if v, keys := w.verdict(), askRedis(t, address, "DBSIZE"); !v.Space.Stopped || keys != "0" {
			t.Errorf("%s: %s; %s keys are left", policy, v.Reason, keys)
		}
	}
}

func TestRunningRedisCluster(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts a Redis Cluster")
	c := stockRedis.start(t, 3, `, --cluster-enabled, "yes", --cluster-port, "{port.bus}", --cluster-announce-ip, "{host}"`)
	addresses := slices.Sorted(maps.Values(c.Endpoints))
	askRedis(t, addresses[0], "--cluster create "+strings.Join(addresses, " ")+" --cluster-yes")
	for _, address := range addresses {
		eventually(t, func() error {
			if info := askRedis(t, address, "CLUSTER INFO"); !strings.Contains(info, "cluster_state:ok") {
				return errors.New(info)
			}
			return nil
		})
	}
	w := newWorkspace(t, stockRedis.targetFile+"read: GET app:{key}\nwrite: SET app:{key} {value}\n")
	newWorkspace(t, stockRedis.targetFile).expect(5, redisBench+addresses[0], "needs an endpoint for each primary")
	w.expect(0, redisBench+strings.Join(addresses, ",")+" --total 2000", "PASS")
	if retries := w.verdict().Retries; retries.Operations > 0 {
		t.Errorf("requests were redirected: %+v", retries)
	}

	for _, address := range addresses {
		if many := regexp.MustCompile(`MOVED:count=\d{3}`).FindString(askRedis(t, address, "INFO errorstats")); many != "" {
			t.Errorf("%s has %s before any slot migrates", address, many)
		}
	}
	source, importer := askRedis(t, addresses[0], "CLUSTER MYID"), askRedis(t, addresses[1], "CLUSTER MYID")
	for slot := range 100 { // the first member has the lowest slots
		askRedis(t, addresses[1], fmt.Sprint("CLUSTER SETSLOT ", slot, " IMPORTING ", source))
		askRedis(t, addresses[0], fmt.Sprint("CLUSTER SETSLOT ", slot, " MIGRATING ", importer))
	}
	w.expect(0, redisBench+strings.Join(addresses, ",")+" --total 4000 --claim write.error_rate<=0%", "mostly after: ASK")
	for _, address := range addresses {
		manyRedirects := regexp.MustCompile(`MOVED:count=([3-9]\d\d|\d{4})`).FindString(askRedis(t, address, "INFO errorstats"))
		if keys := askRedis(t, address, "DBSIZE"); keys != "0" || manyRedirects != "" {
			t.Errorf("%s has %s keys; %s", address, keys, manyRedirects)
		}
	}
}
