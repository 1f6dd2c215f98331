//go:build unix

package target

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
)

// A launch says what it waits for, and gives up on a member that doesn't listen.
func TestMemberDoesNotListen(t *testing.T) {
	defer func(p patience) { usualPatience = p }(usualPatience)
	usualPatience = patience{quiet: 50 * time.Millisecond, again: 200 * time.Millisecond, deaf: 400 * time.Millisecond}
	s := store()
	s.Command = []string{"sleep", "600"}
	var said []string
	_, err := s.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 1, Dir: t.TempDir(), Waiting: func(what string) { said = append(said, what) }})
	if err == nil || !strings.HasPrefix(err.Error(), "launch n1: it doesn't listen on 127.") {
		t.Errorf("launched: %v", err)
	}
	if len(said) == 0 || !strings.HasPrefix(said[0], "waiting: n1 isn't ready: ") || !strings.HasSuffix(said[0], "connection refused") {
		t.Errorf("said %q", said)
	}
}
