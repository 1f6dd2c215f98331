package etcd

import (
	"strings"
	"testing"
)

func TestEarlierMinorVersionsComeBeforeTheFirstRelease(t *testing.T) {
	for listed, want := range map[string]string{
		"3.5.36 3.6.17 3.7.4": "3.5.36 3.6.17 3.7.4",
		"3.5.20 3.5.19":       "3.5.20 3.5.19",
		"3.6.4 3.5.36 3.7.4":  "3.5.36 3.6.4 3.7.4",
	} {
		s := &system{version: strings.Fields(listed)[0]}
		for _, version := range strings.Fields(listed) {
			s.programs = append(s.programs, server{binary: &binary{version: version}})
		}
		if got := strings.Join(upgrades{s}.Names(), " "); got != want {
			t.Errorf("%s: got %s, want %s", listed, got, want)
		}
	}
}
