//go:build whitewater_nogrpc

package grpc

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/play"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// Dialer fails. Simulations of other stores are built without gRPC, which takes a minute to compile.
func Dialer(string) (func(dialer.Dialer) (described.Transport, error), error) {
	return nil, errors.New("this program was built without gRPC")
}

// Speak returns the plain client of a program.
func Speak(_ context.Context, plain *play.Plain, _ *described.Clients) (program.Speaker, func()) {
	return plain, plain.Close
}
