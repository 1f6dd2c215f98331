// Package drivers lists the supported systems.
package drivers

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
)

// All lists the drivers, the default first.
var All = []cluster.Driver{
	sites.Driver(etcd.Driver),
	memkv.Driver,
}

// Find returns the driver with this name; "" is the default.
func Find(name string) (cluster.Driver, error) {
	var names []string
	for _, d := range All {
		if name == "" || d.Name == name {
			return d, nil
		}
		names = append(names, d.Name)
	}
	return cluster.Driver{}, fmt.Errorf("unknown driver %q; allowed: %s", name, strings.Join(names, ", "))
}
