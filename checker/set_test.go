package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/objects"
)

func TestSet(t *testing.T) { runCases(t, "set", objects.Sets) }

func TestBank(t *testing.T) { runCases(t, "bank", objects.Bank) }
