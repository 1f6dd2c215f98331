package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/health"
)

func TestAvailability(t *testing.T) { runCases(t, "availability", check.Alone(health.Availability)) }
