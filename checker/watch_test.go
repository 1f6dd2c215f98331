package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/watches"
)

func TestWatch(t *testing.T) { runCases(t, "watch", check.Alone(watches.Watches)) }
