package arch

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func TestMain(m *testing.M) {
	tier.CollectLess()
	m.Run()
}
