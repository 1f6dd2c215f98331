package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/keys"
)

func TestSurvival(t *testing.T) { runCases(t, "survival", keys.Survival) }
