// Package exchangetest imports the histories that tests have as text.
package exchangetest

import (
	"bytes"
	"context"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
)

// Read is Load for a history whose registers begin empty.
func Read(data []byte, cas exchange.FailedCAS) (h *history.History, notes []string, err error) {
	return Load(data, exchange.Options{FailedCAS: cas, Initial: "nil"})
}

// Load imports a history with exchange.Open, and returns all of it in memory.
func Load(data []byte, o exchange.Options) (h *history.History, notes []string, err error) {
	imported, err := exchange.Open(context.Background(), bytes.NewReader(data), o)
	if err != nil {
		return nil, nil, err
	}
	defer imported.Close()
	h, err = imported.Stream.Whole(context.Background())
	return h, imported.Notes, err
}
