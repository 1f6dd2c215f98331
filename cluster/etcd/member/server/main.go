// Command server is the built-in etcd without the rest of Whitewater. Simulations build it.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
