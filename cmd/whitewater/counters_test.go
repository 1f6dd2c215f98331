package main

import (
	"context"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// In a mixed load, each workload's count in verdict.json is that of etcd's own counter for the method that it calls. The test isn't parallel,
// because busy tests in the same process can keep its workers from running for the whole load.
func TestMixedLoadEqualsTheCountersOfEtcd(t *testing.T) {
	tier.Slow(t, "it starts a real cluster")
	s, err := scenarios.Parse("mixed.yaml", []byte(`
version: 1
seed: 1
target: { nodes: 1, direct: true }
load: { workload: [reads, watch-latency, txn-put], rate: "reads=0,watch-latency=50/s,txn-put=20/s", warmup: 0s, duration: 2s, timeout: 1m }
`), harness.Names())
	if err != nil {
		t.Fatal(err)
	}

	// The counters are read after the launch, and again before the first request that follows the load.
	var before, after map[string]int64
	driver := etcd.Driver
	driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := etcd.Launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		before = handledCalls(t, c)
		var loading atomic.Bool
		last := sync.OnceFunc(func() { after = handledCalls(t, c) })
		c.DialProxy = calling(func() { loading.Store(true) }, c.Dial) // only the load uses it
		c.Dial = calling(func() {
			if loading.Load() {
				last()
			}
		}, c.Dial)
		return c, nil
	}
	recorded, err := harness.Run(t.Context(), harness.Config{Scenario: s, Driver: driver, Store: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}

	h := recorded.History
	for _, op := range h.Ops {
		if op.Stage == history.Warmup { // the preload
			before["Txn"]++
		}
	}
	reported := reports.Summarise(h, nil, reports.Options{}).Document().ByWorkload
	for workload, method := range map[string]string{"reads": "Range", "watch-latency": "Put", "txn-put": "Txn"} {
		var got int64
		for _, count := range reported[workload].Ops {
			got += count.OK
		}
		want := after[method] - before[method]
		t.Logf("%s: %d operations; etcd has handled %d calls of %s", workload, got, want, method)
		if got != want || got == 0 {
			t.Errorf("the counts of %s differ", workload)
		}
	}
}

type dialFunc = func(context.Context, history.NodeID) (cluster.Client, error)

// calling returns a dialler whose clients call a function before each request.
func calling(hook func(), dial dialFunc) dialFunc {
	return func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		return hookedClient{client, hook}, err
	}
}

type hookedClient struct {
	cluster.Client
	hook func()
}

func (c hookedClient) Do(ctx context.Context, req history.Request) history.Result {
	c.hook()
	return c.Client.Do(ctx, req)
}

var handledLine = regexp.MustCompile(`(?m)^grpc_server_handled_total\{grpc_code="OK",grpc_method="(\w+)".*\} (\S+)$`)

// handledCalls returns how many calls of each gRPC method the first member has answered with OK.
func handledCalls(t *testing.T, c *cluster.Cluster) map[string]int64 {
	response, err := (&http.Client{Timeout: time.Minute}).Get("http://" + c.Endpoints["n1"] + "/metrics")
	if err != nil {
		t.Error(err)
		return nil
	}
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	if err != nil {
		t.Error(err)
	}
	calls := map[string]int64{}
	for _, match := range handledLine.FindAllStringSubmatch(string(page), -1) {
		count, _ := strconv.ParseFloat(match[2], 64) // 0 fails the test
		calls[match[1]] = int64(count)
	}
	return calls
}
