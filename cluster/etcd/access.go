package etcd

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"

	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/cluster"
)

// Access describes how to reach and log in to an existing cluster. It is never stored.
type Access struct {
	// Endpoints are host:port, http://host:port, https://host:port, unix://path, or unixs://path: one for each member to use, or that of a
	// load balancer.
	Endpoints []string
	// TLS verifies the members and may have a client certificate; nil = trust the system's authorities if an endpoint
	// is https://. Without a ServerName, a certificate must name the endpoint's host.
	TLS *tls.Config
	// Files are where TLS comes from, for client programs.
	Files Files
	// User logs in with the password; "" = no login, but a client certificate may identify a user.
	User, Password string
	// Prefix is a key prefix that the user may read; "" = any user may ask for a member's status. Some releases allow
	// that only to root. The answer to a read also identifies cluster and member.
	Prefix string
	// Leader also connects to the leader, if no endpoint is its own.
	Leader bool
}

// addresses returns the endpoints in the form that addressOf takes, and whether they use TLS. An endpoint without a scheme uses TLS if
// a TLS configuration is given.
func (a Access) addresses() (addrs []string, secure bool, err error) {
	if len(a.Endpoints) == 0 {
		return nil, false, errors.New("no endpoints")
	}
	for i, endpoint := range a.Endpoints {
		addr, encrypted, err := parseEndpoint(endpoint, a.TLS != nil)
		switch {
		case err != nil:
			return nil, false, err
		case !encrypted && a.TLS != nil:
			return nil, false, fmt.Errorf("endpoint %q has no TLS, but certificates are given", endpoint)
		case i > 0 && secure != encrypted:
			return nil, false, fmt.Errorf("endpoints %q and %q: either all use TLS or none", a.Endpoints[0], endpoint)
		}
		addrs, secure = append(addrs, addr), encrypted
	}
	return addrs, secure, nil
}

// parseEndpoint reads an endpoint as etcd's client does. certified says whether one without a scheme uses TLS.
func parseEndpoint(endpoint string, certified bool) (addr string, secure bool, err error) {
	if scheme, path, _ := strings.Cut(endpoint, ":"); scheme == "unix" || scheme == "unixs" {
		if path = strings.TrimPrefix(path, "//"); path == "" {
			return "", false, fmt.Errorf("endpoint %q: expected the path of a socket after the scheme", endpoint)
		}
		return socketScheme + path, scheme == "unixs" || certified, nil
	}
	scheme, addr, found := strings.Cut(endpoint, "://")
	if !found {
		scheme, addr = map[bool]string{false: "http", true: "https"}[certified], endpoint
	}
	if at := strings.LastIndexByte(addr, '@'); at >= 0 { // the part before it may be a password
		return "", false, fmt.Errorf("endpoint %q: a user is not allowed here; use --user", addr[at+1:])
	}
	host, port, wrong := net.SplitHostPort(strings.TrimSuffix(addr, "/"))
	if _, outside := strconv.ParseUint(port, 10, 16); wrong != nil || outside != nil || host == "" || scheme != "http" && scheme != "https" {
		return "", false, fmt.Errorf("endpoint %q: expected host:port, http://host:port, or https://host:port; a socket is unix://path or unixs://path", endpoint)
	}
	return net.JoinHostPort(host, port), scheme == "https", nil
}

const socketScheme = "unix://"

// addressOf returns the address of an endpoint: host:port, or unix://path.
func addressOf(endpoint string) address {
	if path, ok := strings.CutPrefix(endpoint, socketScheme); ok {
		return address{"unix", path}
	}
	return address{"tcp", endpoint}
}

// Check returns what is wrong with the settings, without connecting.
func (a Access) Check() error {
	_, _, err := a.addresses()
	if err == nil && a.User == "" && a.Password != "" {
		err = errors.New("password without a user")
	}
	return err
}

// Files are the files for a TLS client.
type Files struct {
	CA         string // certificates of the trusted authorities; "" = the system's
	Cert, Key  string // client certificate; "" = none
	SkipVerify bool   // don't verify the members' certificates
}

// Load reads the files. It returns nil if no file is given.
func (f Files) Load() (*tls.Config, error) {
	if f == (Files{}) {
		return nil, nil
	}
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

// remedies are hints for errors of connecting or logging in. The first match is used.
var remedies = []struct{ text, hint string }{
	{"certificate signed by unknown authority", "--cacert names the authority that signed the member's certificate"},
	{"certificate is valid for", "use a host name that the member's certificate contains"},
	{"certificate is not valid for any names", "the member's certificate must name the endpoint's host"},
	{"cannot validate certificate for", "use a host name that the member's certificate contains"},
	{"has expired or is not yet valid", "the member's certificate has expired, or a clock is wrong"},
	{"remote error: tls: ", "--cert and --key: the cluster requires a client certificate"},
	{"TLS handshake: ", "if the member does not use TLS, write http://"},
	{"greet: ", "if the member uses TLS, write https://; a store without etcd's API needs --target FILE in place of --endpoints"},
	{"authentication is not enabled", "leave out --user"},
	{"authentication failed, invalid user ID or password", "--user, and its password"},
	{"user name is empty", "the cluster requires a login: --user"},
	{"permission denied", "the user lacks this permission"},
}

// unreached describes an error of connecting or logging in to a member, with a hint.
func unreached(endpoint string, err error) error {
	if s, ok := status.FromError(err); ok {
		err = errors.New(s.Message())
	}
	hint := "it must be an etcd member that answers clients"
	for _, r := range remedies {
		if strings.Contains(err.Error(), r.text) {
			hint = r.hint
			break
		}
	}
	return &cluster.EnvironmentError{Doing: "connect to " + endpoint, Err: err, Hint: hint}
}
