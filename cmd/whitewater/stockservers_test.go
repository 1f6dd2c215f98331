//go:build unix

package main

import (
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// stockServer is a packaged server with its default limits. Its functions share no code with Whitewater's clients, and open a new
// connection for each request.
type stockServer struct {
	program    string
	launch     string // a target file; %s takes further arguments
	targetFile string // for a benchmark; "" = it is etcd
	put        func(address, key, value string) error
	dump       func(address string) (string, error) // all keys and values

	// With the arguments in small, the server has a limit of about 12 MB. If it has no limit of its own,
	// quota gives the benchmark one.
	small, quota string
}

var stockRedis = stockServer{
	program:    "redis-server",
	launch:     `command: [redis-server, --bind, "{host}", --port, "{port}", --protected-mode, "no", --dir, "{data}" %s]` + "\nports: [client, bus]",
	targetFile: "version: 1\napi: redis\n",
	put: func(address, key, value string) error {
		_, err := redisCLI(address, "SET", key, value)
		return err
	},
	dump: func(address string) (string, error) {
		const script = `local keys = redis.call('KEYS', '*') table.sort(keys)
			for i, key in ipairs(keys) do keys[i] = key .. ' ' .. redis.sha1hex(redis.call('GET', key)) end return keys`
		return redisCLI(address, "EVAL", script, "0")
	},
	small: ", --maxmemory, 12mb, --maxmemory-policy, allkeys-lru",
}

var stockEtcd = stockServer{
	program: "etcd",
	launch: `command: [etcd, "--data-dir={data}", "--listen-client-urls=http://{address}", "--advertise-client-urls=http://{address}",
  "--listen-peer-urls=http://{address.peer}" %s]` + "\nports: [client, peer]",
	put: func(address, key, value string) error {
		encode := base64.StdEncoding.EncodeToString
		_, err := askOnce(http.MethodPost, address+"/v3/kv/put", fmt.Sprintf(`{"key":%q,"value":%q}`, encode([]byte(key)), encode([]byte(value))))
		return err
	},
	dump: func(address string) (string, error) {
		body, err := askOnce(http.MethodPost, address+"/v3/kv/range", `{"key":"AA==","range_end":"AA=="}`)
		return keysAndValues(body), err
	},
	small: ", --quota-backend-bytes=12000000",
}

var stockConsul = stockServer{
	program: "consul",
	launch: `command: [consul, agent, -server, -bootstrap, "-node={id}", "-data-dir={data}", -config-file=consul.hcl, -disable-host-node-id %s]
ports: [client, server, lan]
files:
  consul.hcl: |
    bind_addr = "{host}"
    client_addr = "{host}"
    ports { http = {port} server = {port.server} serf_lan = {port.lan} serf_wan = -1 dns = -1 grpc = -1 }
    disable_update_check = true`,
	targetFile: "version: 1\napi: http\nread: GET /v1/kv/{key}?raw&consistent\nwrite: PUT /v1/kv/{key} {value}\ndelete: DELETE /v1/kv/{key}\n",
	put: func(address, key, value string) error {
		_, err := askOnce(http.MethodPut, address+"/v1/kv/"+key, value)
		return err
	},
	dump: func(address string) (string, error) {
		body, err := askOnce(http.MethodGet, address+"/v1/kv/?recurse", "")
		return keysAndValues(body), err
	},
	quota: " --quota 12MB",
}

// start launches some independent servers.
func (s stockServer) start(t *testing.T, servers int, arguments string) *cluster.Cluster {
	tier.NeedsProgram(t, s.program)
	file, err := scenarios.ParseTarget("server.yaml", fmt.Appendf(nil, "version: 1\nclient: 'true'\n"+s.launch+"\n", arguments), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	c, err := file.Driver("").Launch(t.Context(), cluster.Spec{Nodes: servers, Dir: t.TempDir(), Direct: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// keysAndValues leaves out the revisions of a listing in JSON.
func keysAndValues(listing string) string {
	return strings.Join(regexp.MustCompile(`(?i)"(key|value)": ?"[^"]*"`).FindAllString(listing, -1), "\n")
}

func askOnce(method, url, body string) (string, error) {
	request, err := http.NewRequest(method, "http://"+url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 2 * time.Minute}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", response.Status, text)
	}
	return string(text), err
}

func redisCLI(address string, command ...string) (string, error) {
	host, port, _ := net.SplitHostPort(address)
	out, err := exec.Command("redis-cli", append([]string{"-e", "-h", host, "-p", port}, command...)...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return string(out), nil
}

// eventually repeats a function until it succeeds.
func eventually(t *testing.T, try func() error) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		err := try()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}
