package described

import (
	"crypto/tls"
	"errors"
	"net"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// Dialer returns the dialer for a member. All members of a run have the same TLS files, so the first configuration is kept.
func (all *Clients) Dialer(way cluster.Way) (d dialer.Dialer, err error) {
	d.Address = way.Endpoint
	if way.TLS == nil {
		return d, nil
	}
	d.TLS = all.tlsConfig.Load()
	if d.TLS == nil {
		d.TLS, err = dialer.LoadTLS(*way.TLS)
		all.tlsConfig.Store(d.TLS)
	}
	return d, err
}

// dialFailure tells a handshake that one side refused from a member that can't be reached.
func dialFailure(err error) NotSent {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	failed, ofNetwork := errors.AsType[*net.OpError](err)
	alerted := ofNetwork && failed.Op == "remote error"
	if untrusted || notTLS || alerted {
		return NotSent(err.Error())
	}
	return NoConnection
}
