package summary

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

const credentialsExpired = "the store stopped accepting the credentials from the environment; use a token that outlasts the run, or a login"

// withheld returns the reasons why the store didn't get all of the planned load. The figures then don't describe it under that load.
func (s *Summary) withheld() (reasons []string) {
	switch m := &s.Meta; {
	case m.RateLowered:
		reasons = append(reasons, fmt.Sprintf("the rate was lowered, at times to %.0f/s, because the store did not keep up", m.RateLimit))
	case m.RateLimit > 0:
		reasons = append(reasons, fmt.Sprintf("planned operations above the rate limit of %.0f/s were dropped", m.RateLimit))
	}
	if slices.Contains(s.Meta.ClientFaultKinds, history.ClientGone) && s.Meta.ClientGoneAt <= s.Meta.LoadEnd {
		reasons = append(reasons, "the client program had to be restarted, so failures and outages may not be the store's")
	}
	if s.Meta.DeniedSince > 0 && s.Meta.DeniedSince <= s.Meta.LoadEnd {
		reasons = append(reasons, credentialsExpired)
	}
	return reasons
}
