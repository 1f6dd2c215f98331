package verdict

import (
	"fmt"
	"slices"
	"strings"
)

// Goal is an assertion in a server that a good test reaches at least once, with a true condition.
type Goal struct {
	Message string `json:"message"`
	Place   string `json:"place"` // "raft.go:120"
	Reached bool   `json:"reached"`
}

// AddGoal adds what is known of a goal to a list that is sorted by message.
func AddGoal(all []Goal, more Goal) []Goal {
	i, found := slices.BinarySearchFunc(all, more, func(a, b Goal) int { return strings.Compare(a.Message, b.Message) })
	if !found {
		return slices.Insert(all, i, more)
	}
	all[i].Reached = all[i].Reached || more.Reached
	return all
}

// MissedGoals names the goals that weren't reached, each with its place.
func MissedGoals(all []Goal) (missed []string) {
	for _, g := range all {
		if !g.Reached {
			missed = append(missed, fmt.Sprintf("%q (%s)", g.Message, g.Place))
		}
	}
	return missed
}
