package members

import (
	"log/slog"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// The arguments can be pasted into a shell.
func TestScript(t *testing.T) {
	m := &Member{Machine: local.New("/run", slog.New(slog.DiscardHandler))}
	m.Command = machine.Command{Name: "n1", Path: "/my etcd", Env: []string{"NO_PROXY=", "X=it's"}, Args: []string{"--a=b c", "--c=d", ""}}
	const want = "cd /run/n1\nNO_PROXY= \\\nX='it'\\''s' \\\n'/my etcd' \\\n  --a='b c' \\\n  --c=d \\\n  ''\n"
	if got := m.Script(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
