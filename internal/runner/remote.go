package runner

import (
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Secure turns on TLS for etcd members on other machines, where the whole network can reach their ports. They then only accept clients
// and peers that have one of the run's certificates.
func (r *Runner) Secure(s *scenarios.Scenario) {
	if r.site().Remote && traits.Of(s.Target.Name).Has(traits.EtcdServer) {
		s.Target.TLS = true
	}
}
