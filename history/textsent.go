package history

// writeSent writes what a member's messages said. of writes one line about the member.
func writeSent(s *Sent, of func(kind string, rest func(*text))) {
	if s == nil {
		return
	}
	of("sent", func(t *text) { writeOptions(t, s, sentFields) })
	leadLines("sent-lead", s.Leads, of)
	for _, v := range s.Votes {
		of("vote", func(t *text) { t.times(v.At); writeOptions(t, &v, voteFields) })
	}
	for _, a := range s.Away {
		of("away", func(t *text) { writeOptions(t, &a, awayFields) })
	}
	if c := s.Weakest; c != nil {
		of("commit", func(t *text) { t.times(c.At); writeOptions(t, c, commitFields) })
	}
}

func (s *scanner) sent(h *History) {
	e := s.member(h)
	e.Sent = new(withOptions(s, Sent{}, sentFields))
}

// messages is what the line adds to: the messages of its member.
func (s *scanner) messages(h *History) *Sent {
	e := s.member(h)
	if e.Sent == nil {
		s.fail("no sent line above for %q", e.Node)
		return &Sent{}
	}
	return e.Sent
}

func (s *scanner) sentLead(h *History) {
	sent := s.messages(h)
	sent.Leads = append(sent.Leads, withOptions(s, Lead{At: s.moment()}, leadFields))
}

func (s *scanner) vote(h *History) {
	sent := s.messages(h)
	sent.Votes = append(sent.Votes, withOptions(s, Vote{At: s.moment()}, voteFields))
}

func (s *scanner) away(h *History) {
	sent := s.messages(h)
	sent.Away = append(sent.Away, withOptions(s, Away{}, awayFields))
}

func (s *scanner) commit(h *History) {
	sent := s.messages(h)
	sent.Weakest = new(withOptions(s, Commit{At: s.moment()}, commitFields))
}
