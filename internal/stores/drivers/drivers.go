// Package drivers lists the supported systems.
package drivers

import (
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
