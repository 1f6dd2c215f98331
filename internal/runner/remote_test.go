package runner

import (
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestMembersOnOtherMachinesNeedCertificates(t *testing.T) {
	for _, remote := range []bool{false, true} {
		r, s := &Runner{Site: func() Site { return Site{Remote: remote} }}, scenarios.Default()
		if r.Secure(s); s.Target.TLS != remote {
			t.Errorf("remote %t: TLS is %t", remote, s.Target.TLS)
		}
	}
}
