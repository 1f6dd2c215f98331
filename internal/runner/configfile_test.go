package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSettingsOfAConfigurationFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "etcd.yml")
	check := func(text string) (*Checked, error) {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return checkArgs(t, Change{Path: "target.args", Value: "config-file=" + file},
			Change{Path: "target.args", Value: "max-txn-ops=7"}, Change{Path: "target.snapshot-count", Value: "9"})
	}
	c, err := check("data-dir: /data\r\nwal-dir:\r\nelection-timeout: 2000\nsnapshot-count: 5\nmax-txn-ops: 1\nforce-new-cluster: true\n" +
		"backend-batch-interval: 1000\nexperimental-compaction-batch-limit: 3\npeer-transport-security: { key-file: secret }\n")
	if err != nil {
		t.Fatal(err)
	}
	target := c.Scenario.Target
	if got := fmt.Sprint(target.Args, target.Election, target.SnapshotCount); got != "map[backend-batch-interval:1000ns compaction-batch-limit:3 force-new-cluster:true max-txn-ops:7] 2s 9" {
		t.Error(got)
	}
	if !strings.HasSuffix(c.LeftOut[0], "etcd.yml: data-dir, peer-transport-security") || target.TLS {
		t.Error(c.LeftOut)
	}
	for text, want := range map[string]string{
		"":                     "",
		"---\n# nothing yet\n": "",
		"pre-vote: yes\nStrict-Reconfig-Check: Off\nmax-wals: ~\n":       "pre-vote:true strict-reconfig-check:false",
		"quota-backend-bytes: 8e9\nmax-wals: 1_000\nmax-snapshots: 0x10": "max-snapshots:16 max-wals:1000 quota-backend-bytes:8000000000",
		"experimental-snapshot-catch-up-entries: 77":                     "snapshot-catchup-entries:77",
		"max-wals: 1\nmax-wals: 2\n---\nmax-wals: 3\n":                   "max-wals:2",
		"usual: &usual { max-wals: 4 }\n<<: *usual\n":                    "max-wals:4",
		"max-unknown: 1\nsnapshot-dir: a\nauto-compaction-retention: 1":  "auto-compaction-retention:1",
		"{\n\t\"pre-vote\": false\n}":                                    "pre-vote:false",
	} {
		c, err := check(text)
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		delete(c.Scenario.Target.Args, "max-txn-ops")
		if got := fmt.Sprint(c.Scenario.Target.Args); got != "map["+want+"]" {
			t.Errorf("%q: got %s", text, got)
		}
	}
	for _, text := range []string{"&a { <<: *a }", "ETCD_NAME=secret", "a: [secret", "election-timeout: soon"} {
		if _, err := check(text); err == nil || !strings.Contains(err.Error(), "etcd.yml") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// A setting that the server would follow is never dropped.
func TestNoSettingOfAConfigurationFileIsDropped(t *testing.T) {
	file := filepath.Join(t.TempDir(), "etcd.yml")
	release, binary := Change{Path: "target.etcd", Value: "3.5.21"}, Change{Path: "target.binary", Value: os.Args[0]}
	for _, test := range []struct {
		text, want string
		server     []Change
	}{
		{"log-level: debug\nenable-pprof: true", "map[enable-pprof:true log-level:debug] false", nil},
		{"enable-v2: true\nproxy: 'off'\nproxy-dial-timeout: 1000\nauth-token: simple", "map[] false", nil},
		{"enable-v2: true\nexperimental-initial-corrupt-check: true", "map[enable-v2:true experimental-initial-corrupt-check:true] false", []Change{release}},
		{"peer-transport-security: { cert-file: peer.pem }", "map[] true", nil},
		{"client-transport-security: { cert-file: , auto-tls: false }", "map[] false", nil},
		{"auth-token: jwt,priv-key=key.pem", "add --auth-token jwt", nil},
		{"enable-distributed-tracing: true", "enable-distributed-tracing can't be applied", nil},
		{"lazy-fsync: true", "lazy-fsync isn't a setting that Whitewater knows", []Change{binary}},
	} {
		if err := os.WriteFile(file, []byte(test.text), 0o644); err != nil {
			t.Fatal(err)
		}
		c, err := checkArgs(t, append(test.server, Change{Path: "target.args", Value: "config-file=" + file})...)
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(c.Scenario.Target.Args, c.Scenario.Target.TLS)
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%q: got %s, want %s", test.text, got, test.want)
		}
	}
}
