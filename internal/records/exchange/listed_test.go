package exchange_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/catalog"
)

func TestEveryFormatIsListed(t *testing.T) { catalog.Complete(t, "formats", "format", "*.go") }
