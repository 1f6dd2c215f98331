package dialer

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
)

// LoadTLS reads the files of a TLS client.
func LoadTLS(f cluster.TLSFiles) (*tls.Config, error) {
	config := &tls.Config{InsecureSkipVerify: f.SkipVerify, MinVersion: tls.VersionTLS12}
	if f.CA != "" {
		pem, err := os.ReadFile(f.CA)
		if err != nil {
			return nil, fmt.Errorf("CA certificate: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("CA certificate: %s has no certificate in PEM format", f.CA)
		}
	}
	if (f.Cert == "") != (f.Key == "") {
		return nil, errors.New("a client certificate needs a key, and a key needs a certificate")
	}
	if f.Cert != "" {
		pair, err := tls.LoadX509KeyPair(f.Cert, f.Key)
		if err != nil {
			return nil, fmt.Errorf("client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// ErrHandshake marks the errors of a TLS handshake. No request has reached the store.
var ErrHandshake = errors.New("TLS handshake")

// certificateAlerts are the alerts with which a server ends a handshake because of the client's certificate (RFC 8446, section 6.2).
var certificateAlerts = []tls.AlertError{42, 43, 44, 45, 46, 48, 116}

// Rejection returns a handshake error if the first read of a connection failed because the server rejected the client's certificate, and
// otherwise nil. In TLS 1.3, the client finishes its handshake before the server has checked that certificate.
func Rejection(err error) error {
	remote, ok := errors.AsType[*net.OpError](err)
	if !ok || remote.Op != "remote error" {
		return nil
	}
	if !slices.ContainsFunc(certificateAlerts, func(alert tls.AlertError) bool { return alert.Error() == remote.Err.Error() }) {
		return nil
	}
	return fmt.Errorf("%w: %w", ErrHandshake, remote)
}

// remedies are hints for TLS errors. The first match is used.
var remedies = []struct{ text, hint string }{
	{"certificate signed by unknown authority", "--cacert names the authority that signed the member's certificate"},
	{"certificate is valid for", "use a host name that the member's certificate contains"},
	{"certificate is not valid for any names", "the member's certificate must name the endpoint's host"},
	{"cannot validate certificate for", "use a host name that the member's certificate contains"},
	{"has expired or is not yet valid", "the member's certificate has expired, or a clock is wrong"},
	{"remote error: tls: ", "--cert and --key: the cluster requires a client certificate"},
	{"TLS handshake: ", "if the member does not use TLS, write http://"},
}

// Hint says what to do about a TLS error. It returns "" for any other error.
func Hint(err error) string {
	for _, r := range remedies {
		if strings.Contains(err.Error(), r.text) {
			return r.hint
		}
	}
	return ""
}
