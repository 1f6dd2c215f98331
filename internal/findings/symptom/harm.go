package symptom

import (
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// Harm is how much a bug hurts the users of a store. A greater one is worse.
type Harm int

// The degrees of harm.
const (
	Latent      Harm = iota // a data race or a leak, which hasn't gone wrong yet
	WrongAnswer             // of a feature, such as watches
	Crash                   // a member exits
	Outage                  // a member or the cluster doesn't serve any more
	WrongData               // data is lost or wrong, or open to those who may not have it
)

// Harm returns the symptom's degree.
func (s *Symptom) Harm() Harm {
	switch {
	case s.Subject == aboutData, s.Subject == features["auth"] && strings.HasPrefix(s.Key, broken.Allowed):
		return WrongData
	case s.Subject == features["power-cuts"] && s.Key != broken.NoStart && s.Key != broken.NoWrites:
		return WrongData
	case s.Subject == aboutService, s.Check == "power-cuts":
		return Outage
	case s.Subject == features["leaks"]:
		return Latent
	case s.Subject != aboutCrash:
		return WrongAnswer
	case strings.HasPrefix(s.First, lastwords.Race+":"), strings.HasPrefix(s.First, lastwords.Sanitizer+":"):
		return Latent
	case s.Met(restart): // it has probably crashed on its own files, and will do so at every start
		return Outage
	}
	return Crash
}
