package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/auth"
)

func TestAuth(t *testing.T) { runCases(t, "auth", auth.Check) }
