package compose

import (
	"fmt"
	"slices"
)

// CheckSameMembers returns an error unless the members of two loaded projects have the same names, addresses, and ports.
func (p *Project) CheckSameMembers(other *Project) error {
	for i, s := range p.Members {
		switch o := other.Members[i]; {
		case s.Name != o.Name:
			return fmt.Errorf("member %d is the service %s in one Compose file, and %s in the other; an upgrade keeps the services", i+1, s.Name, o.Name)
		case s.Address.Address != o.Address.Address || s.Port != o.Port:
			return fmt.Errorf("the Compose files give %s different addresses or ports, but members keep theirs", s.Name)
		}
	}
	return nil
}

// CheckSameVolumes returns an error unless each member of two provided projects finds its volumes in both. A volume may be mounted at
// another path if it is the member's only one.
func (p *Project) CheckSameVolumes(other *Project) error {
	for i, s := range p.Members {
		o := other.Members[i]
		if !slices.EqualFunc(s.Volumes, o.Volumes, func(a, b Volume) bool { return a.Dir == b.Dir }) {
			return fmt.Errorf("the volumes of %s are at %q in one build, and at %q in the other; an upgrade keeps the volumes", s.Name, s.targets(), o.targets())
		}
	}
	return nil
}

func (s *Service) targets() (paths []string) {
	for _, v := range s.Volumes {
		paths = append(paths, v.Target)
	}
	return paths
}
