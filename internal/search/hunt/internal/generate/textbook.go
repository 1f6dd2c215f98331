package generate

// textbook tries each of a few classic scenarios once, before chance gets its turn. They are the seed files in the directory textbook, in
// the order of their names. Many bugs need only one fault, and are much easier to read in such a scenario than in a storm.
type textbook struct {
	stateless
	templates []*template
}

func newTextbook(s *Search) Generator { return textbook{stateless{s}, builtInTemplates("textbook")} }

func (g textbook) Propose(rng Random) []Candidate {
	if !g.knowsPace() {
		return nil
	}
	for _, t := range g.templates {
		if g.state.Tried(t.feature().Name) {
			continue
		}
		d := g.space.grow(rng, t)
		if d == nil || g.givenUp(d.Target.Nodes) {
			continue
		}
		if c := g.candidate(d, t.feature()); valid(c.Scenario) {
			return []Candidate{c}
		}
	}
	return nil
}
