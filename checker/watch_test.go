package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/watches"
)

func TestWatch(t *testing.T) { runCases(t, "watch", check.Alone(watches.Watches)) }
