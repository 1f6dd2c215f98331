//go:build unix

package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/testcert"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// securedConsul starts a Consul that requires a client certificate and an ACL token.
const securedConsul = `version: 1
command: [consul, agent, -server, -bootstrap, "-node={id}", "-data-dir={data}", -config-file=consul.hcl, -disable-host-node-id]
ports: [client, server, lan]
client: "true"
files:
  consul.hcl: |
    bind_addr = "{host}"
    client_addr = "{host}"
    ports { https = {port} server = {port.server} serf_lan = {port.lan} http = -1 serf_wan = -1 dns = -1 grpc = -1 }
    performance { raft_multiplier = 1 }
    disable_update_check = true
    verify_incoming_https = true
    ca_file = %[1]q
    cert_file = %[1]q
    key_file = %[2]q
    primary_datacenter = "dc1"
    acl { enabled = true default_policy = "deny" tokens { master = %[3]q } }
`

// The manual's target file measures a Consul behind mutual TLS and an ACL token, and leaves its keys as they were.
func TestRunningConsul(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Consul")
	tier.NeedsProgram(t, "consul")
	const token = "00000000-1111-2222-3333-444444444444"
	pair := testcert.New(t)
	server, err := scenarios.ParseTarget("consul.yaml", fmt.Appendf(nil, securedConsul, pair.Cert, pair.Key, token), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	c, err := server.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 1, Dir: t.TempDir(), Direct: true})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	url := "https://" + c.Endpoints["n1"]
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: pair.Config, DisableKeepAlives: true}}
	for key, value := range userData {
		askConsul(t, client, http.MethodPut, url+"/v1/kv/"+key+"?token="+token, value)
	}
	list := url + "/v1/kv/?recurse&token=" + token
	before := askConsul(t, client, http.MethodGet, list, "")

	manual, err := os.ReadFile("../../docs/BENCH.md")
	file := regexp.MustCompile("version: 1\nname: consul\n[^`]*").FindString(string(manual))
	if file == "" || strings.Count(file, "\n") > 10 {
		t.Fatalf("want a target file of at most ten lines, got %q, %v", file, err)
	}
	w := newWorkspace(t, file)
	w.env = append(w.env, "CONSUL_HTTP_TOKEN="+token)
	bench := runningBench + "--total 200 --allow-writes --endpoints " + url
	w.expect(5, bench, "--cacert names the authority")
	w.expect(0, fmt.Sprintf("%s --cacert %s --cert %[2]s --key %s", bench, pair.Cert, pair.Key), "already running at")
	if after := askConsul(t, client, http.MethodGet, list, ""); after != before {
		t.Errorf("the keys were\n%s\nand now are\n%s", before, after)
	}
}

// askConsul repeats a request until Consul has a leader, and knows the token.
func askConsul(t *testing.T, client *http.Client, method, url, body string) string {
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(100 * time.Millisecond) {
		request, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		response, err := client.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		answer, err := io.ReadAll(response.Body)
		response.Body.Close()
		if err == nil && response.StatusCode == http.StatusOK {
			return string(answer)
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s: %s, %v", response.Status, answer, err)
		}
	}
}

// A Consul that refuses some of the clients that the user has asked for isn't blamed for that.
func TestMoreClientsThanConsulAccepts(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts Consul")
	s, w := shareStore(t, stockConsul, "", 1), newWorkspace(t, stockConsul.targetFile)
	w.expect(0, "bench bench-reads --target kv.yaml -q --allow-writes --key-space-size 20 --clients 300 --conns 300 --total 10000 --timeout 1m "+
		"--claim read.error_rate<=0% --endpoints "+s.address, "too few connections for 300 clients")
	if w.verdict().Retries.Operations == 0 {
		t.Error("the result shows no retries")
	}
}
