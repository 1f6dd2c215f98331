//go:build whitewater_nogrpc

package grpc

import (
	"errors"

	"github.com/whitewater-kv/whitewater/internal/described"
)

// Dialer fails. Simulations of other stores are built without gRPC, which takes a minute to compile.
func Dialer(string) (func(endpoint string) (described.Transport, error), error) {
	return nil, errors.New("this program was built without gRPC")
}
