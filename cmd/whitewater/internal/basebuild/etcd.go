package basebuild

import (
	"strings"

	"github.com/whitewater-kv/whitewater/internal/source/gomod"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// UseCheckout has a scenario for the built-in etcd test the checkout of etcd that is the working directory, if it is one.
func UseCheckout(t *scenarios.Target) {
	inCheckout := strings.TrimSuffix(gomod.Path("."), "/v3") == "go.etcd.io/etcd"
	if traits.Of(t.Name).Has(traits.EtcdServer) && t.Binary == "" && t.Etcd == "" && inCheckout {
		t.Binary = "."
	}
}
