package scenarios

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
)

// hostsFile is the content of a file with hosts. The first fields are for all hosts that don't set them.
type hostsFile struct {
	all   cluster.Host
	hosts []cluster.Host
}

// LoadHosts reads the machines for members from a file. Paths in it are relative to its folder.
func LoadHosts(path string) ([]cluster.Host, error) {
	data, err := ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("hosts: %w", err)
	}
	return parseHosts(path, data)
}

func parseHosts(file string, data []byte) ([]cluster.Host, error) {
	f := new(hostsFile)
	p := newParser("hosts", file, data)
	root := p.document(data)
	if root != nil {
		f.table().read(p, root)
	}
	if root != nil && len(p.problems) == 0 && len(f.hosts) == 0 {
		p.problem(root, "missing hosts: list at least one, as `- address: NAME`")
	}
	for i := range f.hosts {
		f.hosts[i] = completed(f.hosts[i], f.all)
		if why := mistake(f.hosts[i]); why != "" && len(p.problems) == 0 {
			p.problem(p.closest("hosts", root), fmt.Sprintf("host %q: %s", f.hosts[i].Address, why))
		}
	}
	if err := p.err(); err != nil {
		return nil, err
	}
	folder, err := filepath.Abs(filepath.Dir(file))
	if err != nil {
		return nil, fmt.Errorf("hosts: %w", err)
	}
	for i := range f.hosts {
		for _, path := range []*string{&f.hosts[i].Key, &f.hosts[i].Config} {
			*path = located(folder, *path)
		}
	}
	return f.hosts, nil
}

// completed returns the host with the fields for all hosts that it doesn't set.
func completed(h, all cluster.Host) cluster.Host {
	h.User, h.Port, h.Key = cmp.Or(h.User, all.User), cmp.Or(h.Port, all.Port), cmp.Or(h.Key, all.Key)
	h.Config, h.Folder, h.Keep = cmp.Or(h.Config, all.Config), cmp.Or(h.Folder, all.Folder), h.Keep || all.Keep
	return h
}

// mistake returns what is wrong with a host's fields, or "".
func mistake(h cluster.Host) string {
	ip, err := netip.ParseAddr(h.Members)
	switch {
	case h.Address == "":
		return "empty address"
	case h.Port > 65535:
		return fmt.Sprintf("port %d: expected 1 to 65535", h.Port)
	case h.Members != "" && (err != nil || !ip.Is4()):
		return fmt.Sprintf("members %q: expected an IPv4 address", h.Members)
	case h.Folder != "" && !strings.HasPrefix(h.Folder, "/"):
		return fmt.Sprintf("folder %q: expected an absolute path", h.Folder)
	}
	return ""
}

// located returns the path of a file, which may begin with the user's home folder.
func located(folder, path string) string {
	if rest, found := strings.CutPrefix(path, "~/"); found {
		if home, err := os.UserHomeDir(); err == nil {
			return filepath.Join(home, rest)
		}
	}
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(folder, path)
}

func (f *hostsFile) table() object {
	return append(common(&f.all), field{"hosts", "the hosts, to which members are assigned round-robin", rows[cluster.Host]{
		to: &f.hosts, kind: "list of hosts", example: "address: 192.0.2.1", required: []string{"address"},
		fields: func(h *cluster.Host) object { return append(single(h), common(h)...) },
	}})
}

// single are the fields that differ between hosts.
func single(h *cluster.Host) object {
	return object{
		{"address", "name or IP address, or a name from SSH's configuration", text{&h.Address}},
		{"members", "IPv4 address on which the host's members listen, for each other and for clients; default: the one that SSH reached", text{&h.Members}},
	}
}

// common are the fields that all hosts can share.
func common(h *cluster.Host) object {
	return object{
		{"user", "user on the host; default: SSH's", text{&h.User}},
		{"port", "port of the SSH server; default: SSH's", integer(&h.Port)},
		{"key", "file with the private key; default: SSH's, and its agent", text{&h.Key}},
		{"config", "file with SSH's configuration; default: the user's", text{&h.Config}},
		{"folder", "existing directory on the host for the members' files while they run; default: the host's temporary directory", text{&h.Folder}},
		{"keep", "leave the program in that directory, so that other runs needn't upload it again", boolean{&h.Keep}},
	}
}
