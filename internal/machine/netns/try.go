package netns

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// keeps says that this program has called MaybeKeep, so that it can be started as a keeper.
var keeps bool

// Try creates a network, and returns why that failed, or nil.
func Try(ctx context.Context) error {
	if !keeps {
		return errors.New("only the whitewater command can create network namespaces")
	}
	folder, err := os.MkdirTemp("", "whitewater-network-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	space, err := Open(ctx, procs.Command{Name: "network", Dir: folder, Log: filepath.Join(folder, "log")})
	if err != nil {
		return err
	}
	return space.Close()
}
