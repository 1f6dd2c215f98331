package drivers_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/catalog"
)

func TestEveryDriverIsListed(t *testing.T) {
	catalog.Complete(t, "All", "cluster.Driver", "../../../cluster/*/*.go")
}
