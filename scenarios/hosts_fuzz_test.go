package scenarios

import (
	"path/filepath"
	"testing"
)

// Any hosts file gives an error, or hosts that can be connected to from any folder.
func FuzzHosts(f *testing.F) {
	for _, seed := range []string{
		"", "hosts: []", "hosts: [{}]", "hosts: &a [*a]", "port: 70000\nhosts: [{ address: a }]",
		"user: me\nkey: ~/key\nhosts:\n  - address: a\n  - { address: b, port: 2222, members: 192.0.2.1, folder: /x, config: ssh, keep: true }",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		hosts, err := parseHosts("hosts.yaml", []byte(text))
		if err != nil {
			if err.Error() == "" {
				t.Error("an error without words")
			}
			return
		}
		if len(hosts) == 0 {
			t.Error("a file without hosts is accepted")
		}
		for _, h := range hosts {
			if h.Address == "" || h.Port < 0 || h.Port > 65535 || h.Key != "" && !filepath.IsAbs(h.Key) {
				t.Errorf("accepted: %+v", h)
			}
		}
	})
}
