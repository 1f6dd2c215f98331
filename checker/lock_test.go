package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/locks"
)

func TestLock(t *testing.T) { runCases(t, "lock", check.Alone(locks.Locks)) }

func TestElection(t *testing.T) { runCases(t, "election", check.Alone(locks.Elections)) }
