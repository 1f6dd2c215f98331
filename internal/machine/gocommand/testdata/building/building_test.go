package building

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

func TestWithBuild(t *testing.T) {
	if err := gocommand.New(t.Context(), "version").Run(); err != nil {
		t.Fatal(err)
	}
}

// TestWithoutBuild is the control: go test may cache its result.
func TestWithoutBuild(*testing.T) {}
