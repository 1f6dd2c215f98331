package dialer

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// SocketScheme begins the address of a Unix socket.
const SocketScheme = "unix://"

// ParseEndpoints returns each endpoint as host:port or unix://path, and whether they use TLS. certified says that TLS flags were given,
// in which case an endpoint without a scheme uses TLS.
func ParseEndpoints(endpoints []string, certified bool) (addrs []string, secure bool, err error) {
	if len(endpoints) == 0 {
		return nil, false, errors.New("no endpoints")
	}
	for i, endpoint := range endpoints {
		addr, encrypted, err := ParseEndpoint(endpoint, certified)
		switch {
		case err != nil:
			return nil, false, err
		case !encrypted && certified:
			return nil, false, fmt.Errorf("endpoint %q has no TLS, but certificates are given", endpoint)
		case i > 0 && secure != encrypted:
			return nil, false, fmt.Errorf("endpoints %q and %q: either all use TLS or none", endpoints[0], endpoint)
		}
		addrs, secure = append(addrs, addr), encrypted
	}
	return addrs, secure, nil
}

// ParseEndpoint reads an endpoint as etcd's client does. certified says whether one without a scheme uses TLS.
func ParseEndpoint(endpoint string, certified bool) (addr string, secure bool, err error) {
	if scheme, path, _ := strings.Cut(endpoint, ":"); scheme == "unix" || scheme == "unixs" {
		if path = strings.TrimPrefix(path, "//"); path == "" {
			return "", false, fmt.Errorf("endpoint %q: expected the path of a socket after the scheme", endpoint)
		}
		return SocketScheme + path, scheme == "unixs" || certified, nil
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
