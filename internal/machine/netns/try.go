package netns

import (
	"context"
	"errors"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Try creates a network, and returns why that failed, or nil.
func Try(ctx context.Context) error {
	return withSpace(ctx, func(*Space) error { return nil })
}

// TryAddress is Try for a network with a private address, whose listening ports can be listed.
func TryAddress(ctx context.Context) error {
	return withSpace(ctx, func(inside *Space) error {
		return withSpace(ctx, func(outside *Space) error {
			if err := inside.Connect(outside, netip.MustParsePrefix("10.0.0.2/24"), netip.MustParseAddr("10.0.0.1"), nil); err != nil {
				return err
			}
			_, err := inside.Listeners()
			return err
		})
	})
}

func withSpace(ctx context.Context, use func(*Space) error) error {
	folder, err := os.MkdirTemp("", "whitewater-network-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	space, err := Open(ctx, procs.Command{Name: "network", Dir: folder, Log: filepath.Join(folder, "log")})
	if err != nil {
		return err
	}
	return errors.Join(use(space), space.Close())
}
