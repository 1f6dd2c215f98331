package role

import (
	"strings"
	"testing"
)

func TestRoleOf(t *testing.T) {
	for _, c := range []struct {
		name, args string
		env        map[string]string
		want       string
	}{
		{"a test", "-test.v", nil, ""},
		{"a keeper", "", map[string]string{Network: "1"}, Network},
		{"a variable with another value", "", map[string]string{Network: "host"}, ""},
		{"a member", "--name n1", map[string]string{Member: "1"}, Member},
		{"a member's disk", "data etcd", map[string]string{Member: "1", Disk: "1"}, Disk},
		{"a bridge's disk", "data node", map[string]string{Bridge: "n1 n1=127.0.0.1:41001", Disk: "1"}, Disk},
		{"a member's container", Container + " SPEC", map[string]string{Member: "1"}, Container},
	} {
		if got := roleOf(strings.Fields(c.args), func(name string) string { return c.env[name] }); got != c.want {
			t.Errorf("%s has the role %q, want %q", c.name, got, c.want)
		}
	}
}
