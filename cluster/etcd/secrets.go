package etcd

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// tlsFolder has the certificates, beside the members' folders.
const tlsFolder = "tls"

// sendSecrets copies the certificates and keys that members need to their machines.
func (s *system) sendSecrets(ctx context.Context) error {
	var names []string
	if s.certs != nil {
		names = certificateNames("member")
	}
	if s.spec.AuthToken == "jwt" {
		names = append(names, tokenKey, publicTokenKey)
	}
	for _, name := range names {
		if err := s.group.Send(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// generatorAccess copies what a load generator needs to its machine, and returns how it logs in.
func (s *system) generatorAccess(ctx context.Context, m machine.Machine) (cluster.Way, error) {
	way := cluster.Way{User: s.dials.keys.name, Password: s.dials.keys.password}
	if s.spec.Front != "" {
		return way, fmt.Errorf("load generators on other machines can't reach the clients' proxies (%s)", s.spec.Front)
	}
	if s.certs == nil {
		return way, nil
	}
	for _, name := range certificateNames("client") {
		if err := m.Send(ctx, name); err != nil {
			return way, err
		}
	}
	way.TLS = clientFiles(filepath.Join(m.Describe().Folder, tlsFolder))
	return way, nil
}

// certificateNames returns the files that a member or a client needs for TLS.
func certificateNames(role string) []string {
	return []string{
		filepath.Join(tlsFolder, "ca.pem"),
		filepath.Join(tlsFolder, role+".pem"),
		filepath.Join(tlsFolder, role+"-key.pem"),
	}
}
