package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/health"
)

func TestExits(t *testing.T) { runCases(t, "crashes/exits", health.Crashes) }
