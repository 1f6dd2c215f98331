package registers

// index finds a register's steps by their values. It has all that aren't retired, including those that the replay hasn't reached.
type index struct {
	byValue map[value]*usage
	blind   stepList
	negated stepList
	spare   []*usage
}

// usage has the steps that mention a value.
type usage struct {
	seers, writers stepList
	negations      int
}

// unused stands for a value that no step mentions. It never changes.
var unused usage

// maxSpare limits the memory that a register keeps for reuse.
const maxSpare = 4

func (x *index) of(v value) *usage {
	if u := x.byValue[v]; u != nil {
		return u
	}
	return &unused
}

// isWatched reports whether the condition of any step mentions a value.
func (x *index) isWatched(v value) bool {
	u := x.of(v)
	return u.seers.live+u.negations > 0
}

func (x *index) add(s *step) {
	switch {
	case s.isBlind():
		x.blind.add(s)
	case s.negated:
		x.negated.add(s)
		x.use(s.sees).negations++
	default:
		x.use(s.sees).seers.add(s)
	}
	if !s.isRead() {
		x.use(s.writes).writers.add(s)
	}
}

func (x *index) use(v value) *usage {
	u := x.byValue[v]
	if u != nil {
		return u
	}
	if last := len(x.spare) - 1; last >= 0 {
		u, x.spare = x.spare[last], x.spare[:last]
	} else {
		u = &usage{}
	}
	if x.byValue == nil {
		x.byValue = map[value]*usage{}
	}
	x.byValue[v] = u
	return u
}

func (x *index) retire(s *step) {
	s.retired, s.op = true, nil
	switch {
	case s.isBlind():
		x.blind.noteRetired()
	case s.negated:
		x.negated.noteRetired()
		x.byValue[s.sees].negations--
	default:
		x.byValue[s.sees].seers.noteRetired()
	}
	if !s.isRead() {
		x.byValue[s.writes].writers.noteRetired()
		x.release(s.writes)
	}
	if !s.isBlind() {
		x.release(s.sees)
	}
}

// release forgets a value if no step mentions it any more.
func (x *index) release(v value) {
	u := x.byValue[v]
	if u == nil || u.seers.live+u.writers.live+u.negations > 0 {
		return
	}
	delete(x.byValue, v)
	if len(x.spare) < maxSpare {
		x.spare = append(x.spare, u)
	}
}
