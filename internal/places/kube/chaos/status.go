package chaos

import (
	"encoding/json"
	"strings"
)

// status is what Chaos Mesh reports about one of its resources.
type status struct {
	ending   bool   // it will be removed
	injected bool   // on all pods
	failure  string // the reason of the last failed attempt; "" = the last one didn't fail
	phases   []string
}

// statusOf reads the status of a resource. Everything may be missing at first.
func statusOf(object map[string]any) (s status) {
	var o struct {
		Metadata struct{ DeletionTimestamp string }
		Status   struct {
			Conditions []struct{ Type, Status string }
			Experiment struct {
				ContainerRecords []struct {
					ID     string
					Phase  string
					Events []struct{ Type, Message string }
				}
			}
		}
	}
	if text, err := json.Marshal(object); err != nil || json.Unmarshal(text, &o) != nil {
		return status{phases: []string{"its status can't be read"}}
	}
	s.ending = o.Metadata.DeletionTimestamp != ""
	for _, c := range o.Status.Conditions {
		s.injected = s.injected || c.Type == "AllInjected" && c.Status == "True"
	}
	for _, r := range o.Status.Experiment.ContainerRecords {
		s.phases = append(s.phases, r.ID+": "+r.Phase)
		if n := len(r.Events); n > 0 && r.Events[n-1].Type == "Failed" {
			s.failure = r.Events[n-1].Message
		}
	}
	return s
}

func (s status) String() string {
	if s.failure != "" {
		return s.failure
	}
	if len(s.phases) == 0 {
		return "its controller reports nothing; is it running?"
	}
	return strings.Join(s.phases, ", ")
}
