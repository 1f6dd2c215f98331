package trial

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// ErrUsed says that the store already has data where the run would write.
var ErrUsed = errors.New("the store already has data")

// findOldData reads the load's first keys, and a key that every rehearsal leaves behind. Few stores can list their keys.
func (t *trial) findOldData(ctx context.Context) error {
	if t.LoadKeys == nil || t.api.Is(described.Maelstrom) {
		return nil
	}
	for _, key := range append([]string{plainKey + "a0"}, t.LoadKeys...) {
		read := t.send(ctx, t.Route.Leader, get(key))
		if answered(read) && len(read.KVs) > 0 {
			return ErrUsed
		}
		if read.Error == history.DeadlineExceeded { // the other keys would take as long
			break
		}
	}
	return nil
}
