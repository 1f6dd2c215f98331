//go:build !whitewater_portable

// Command etcd is the harness inside a simulation of etcd. Package simulation builds and starts it.
package main

import (
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
)

func main() {
	inside.EtcdCompatible = etcd.Compatible
	if err := inside.Run(os.Stdout, etcd.Driver); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
