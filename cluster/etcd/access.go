package etcd

import (
	"cmp"
	"crypto/tls"
	"errors"
	"strings"

	"google.golang.org/grpc/status"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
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
	return dialer.ParseEndpoints(a.Endpoints, a.TLS != nil)
}

// addressOf returns the address of an endpoint: host:port, or unix://path.
func addressOf(endpoint string) address {
	if path, ok := strings.CutPrefix(endpoint, dialer.SocketScheme); ok {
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
	return dialer.LoadTLS(cluster.TLSFiles(f))
}

// remedies are hints for errors of connecting or logging in. The first match is used.
var remedies = []struct{ text, hint string }{
	{"greet: ", "if the member uses TLS, write https://; a store without etcd's API also needs --target FILE"},
	{"authentication is not enabled", "omit --user"},
	{"authentication failed, invalid user ID or password", "check --user and its password"},
	{"user name is empty", "the cluster requires a login: --user"},
	{"permission denied", "the user lacks this permission"},
}

// unreached describes an error of connecting or logging in to a member, with a hint.
func unreached(endpoint string, err error) error {
	if s, ok := status.FromError(err); ok {
		err = errors.New(s.Message())
	}
	hint := "the endpoint must be an etcd member that serves clients"
	for _, r := range remedies {
		if strings.Contains(err.Error(), r.text) {
			hint = r.hint
			break
		}
	}
	return &cluster.EnvironmentError{Doing: "connect to " + endpoint, Err: err, Hint: cmp.Or(dialer.Hint(err), hint)}
}
