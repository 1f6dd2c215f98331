//go:build unix

package target

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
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

func TestALaunchNamesAWrongStatusField(t *testing.T) {
	defer func(p patience) { usualPatience = p }(usualPatience)
	usualPatience.quiet, usualPatience.again = 0, 0
	for _, start := range []string{InOrder, ""} {
		s := withoutProbes()
		s.Start, s.Election = start, time.Millisecond
		calls := map[string]*described.Call{described.Status: {Send: "GET /status"}}
		s.Operator = &described.API{Protocol: described.HTTP, Calls: calls, Report: described.Report{Leads: described.Conditions{{Field: "role"}}}}
		_, err := s.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 3, Dir: t.TempDir()})
		if err == nil || !strings.Contains(err.Error(), `status.leads in the target file: the response has no field "role"`) || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("start: %q: got %v", start, err)
		}
	}
}
