package releases

import (
	"context"
	"encoding/json"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster"
)

// Available returns all releases that can be built, oldest first. It asks the Go module proxy.
func Available(ctx context.Context) ([]Version, error) {
	failed := func(err error) error {
		return &cluster.EnvironmentError{Doing: "list etcd releases", Err: err}
	}
	out, err := goCommand(ctx, os.TempDir(), "list", "-m", "-versions", "-json", "go.etcd.io/etcd/server/v3")
	if err != nil {
		return nil, failed(err)
	}
	var module struct{ Versions []string }
	if err := json.Unmarshal(out, &module); err != nil {
		return nil, failed(err)
	}
	var all []Version
	for _, text := range slices.Concat(known34(), module.Versions) {
		if v, err := Parse(text); err == nil {
			all = append(all, v)
		}
	}
	slices.SortFunc(all, Compare)
	return all, nil
}
