package runner

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
)

func TestOnlySettingsOfTheServerAreNoted(t *testing.T) {
	if notes := UnusedServerVariables([]string{"ETCDCTL_API=3", "ETCD_NAME=", "MY_ETCD_NAME=a", "ETCD_UNSUPPORTED_ARCH=arm64"}); notes != nil {
		t.Error(notes)
	}
	note := strings.Join(UnusedServerVariables([]string{"ETCD_ROOT_PASSWORD=se=cret"}), "")
	if !strings.HasPrefix(note, "ETCD_ROOT_PASSWORD didn't reach") || strings.Contains(note, "cret") {
		t.Error(note)
	}
}

func checkArgs(t *testing.T, changes ...Change) (*Checked, error) {
	r := &Runner{Drivers: []cluster.Driver{{Name: "etcd"}}, Generators: 1}
	return r.Check(t.Context(), Request{Changes: changes})
}

func TestPathsAndAddressesAreRefused(t *testing.T) {
	for _, arg := range []string{"data-dir=/data", "--wal-dir=wal", "listen-metrics-urls=http://127.0.0.1:1", "initial-cluster=a=b",
		"discovery-srv=example", "log-outputs=stderr,etcd.log", "peer-key-file=key.pem", "name=one"} {
		if _, err := checkArgs(t, Change{Path: "target.args", Value: arg, Origin: FromVariable}); !strings.Contains(fmt.Sprint(err), "Whitewater chooses") {
			t.Errorf("%s: %v", arg, err)
		}
	}
	for _, arg := range []string{"log-outputs=stderr", "initial-cluster-token=a", "max-txn-ops=7"} {
		if _, err := checkArgs(t, Change{Path: "target.args", Value: arg}); err != nil {
			t.Errorf("%s: %v", arg, err)
		}
	}
}
