//go:build !whitewater_portable

// Command store is the harness inside a simulation of another store than etcd. Without etcd's packages, it builds much faster.
package main

import (
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
)

func main() {
	inside.ClientOf = storeclient.Of
	if err := inside.Run(os.Stdout, memkv.Driver); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
