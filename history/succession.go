package history

// Succession follows leader changes through the members' statuses, which it must see in order of time. The zero value knows no leader.
//
// A leader that is cut off may go on claiming leadership beside its successor. Terms tell the two apart. Without terms, only the
// beginning of a member's claim is an election, however often the member repeats it.
type Succession struct {
	latest    Status           // the first claim of the leader that was elected last
	claims    map[NodeID]claim // that haven't been withdrawn
	begun     int              // how many claims have begun
	followers map[NodeID]bool  // the members that have named the latest leader
}

// claim is a member's standing statement that it leads.
type claim struct {
	term   uint64
	order  int  // among all claims
	silent bool // the member didn't answer the last request for its status
}

// See takes the next status, and reports whether it is the first one of a newly elected leader.
func (l *Succession) See(s *Status) (elected bool) {
	if len(s.Stacks) > 0 { // it repeats what the member said before the stack dump ended it
		return false
	}
	if l.claims == nil {
		l.claims, l.followers = map[NodeID]claim{}, map[NodeID]bool{}
	}
	c, standing := l.claims[s.Node]
	alive := s.State == "" || s.State == "running" || s.State == "paused"
	switch {
	case s.Up && s.Leader == s.Node:
		if !standing {
			l.begun++
			c.order = l.begun
		}
		l.claims[s.Node] = claim{term: s.Term, order: c.order}
		elected = s.Term > l.latest.Term || s.Term == 0 && !standing
	case !s.Up && alive && standing:
		c.silent = true
		l.claims[s.Node] = c
	default:
		delete(l.claims, s.Node)
	}
	if elected {
		l.latest = *s
		clear(l.followers)
	}
	l.follow(s)
	return elected
}

// follow notices the reelection of a former leader that was never seen to step down: a follower of its successor returns to it.
func (l *Succession) follow(s *Status) {
	switch named := s.NamedLeader(); {
	case named == "" || s.Term > 0:
	case named == l.latest.Node:
		l.followers[s.Node] = true
	case l.followers[s.Node]:
		delete(l.followers, s.Node)
		delete(l.claims, named)
	}
}

// Current returns the member whose standing claim has the highest term, or else began last. It returns "" if there is none, or if that
// member doesn't answer.
func (l *Succession) Current() (leader NodeID, term uint64) {
	var newest claim
	for node, c := range l.claims {
		if c.term > newest.term || c.term == newest.term && c.order > newest.order {
			leader, newest = node, c
		}
	}
	if newest.silent {
		return "", 0
	}
	return leader, newest.term
}
