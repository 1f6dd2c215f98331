package checker

import (
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/keys"
)

func TestSerializable(t *testing.T) { runCases(t, "serializable", check.Alone(keys.Serializable)) }
