package existing

import (
	"context"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// cannedClient gives the same result for every request.
type cannedClient history.Result

func (c cannedClient) Do(context.Context, history.Request) history.Result { return history.Result(c) }
func (cannedClient) Close() error                                         { return nil }

func TestAWriteWithAnUnknownOutcomeNeedsACleanup(t *testing.T) {
	for reason, want := range map[string]bool{history.DeadlineExceeded: true, "500 no leader": true, "403 denied": false, "NOAUTH required": false} {
		j, err := createJournal(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		j.track(cannedClient{Error: reason}).Do(t.Context(), history.Request{Kind: history.Put, Key: "k", Value: "v"})
		j.file.Close()
		if j.dirty.Load() != want {
			t.Errorf("%s: want dirty = %v", reason, want)
		}
	}
}
