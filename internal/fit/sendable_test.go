package fit

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A store that appends to lists doesn't get etcd's puts that keep a value, although histories have those as appends, too.
func TestOnlyListsAreAppendedTo(t *testing.T) {
	store := &target.Store{Supports: []string{"read", "write", "append"}}
	left := Sendable(store, []workloads.Workload{workloads.API, workloads.ListAppend})
	if len(left) != 2 || left[0].Params.Mix["keep"] > 0 || left[1].Params.Mix["append"] == 0 {
		t.Errorf("got %+v", left)
	}
}
