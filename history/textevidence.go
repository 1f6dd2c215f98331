package history

// evidenceLines writes what was read from one member, a line for each finding:
//
//	evidence n1 member=7 restarts=1 rev=9 hash=123 notes=("no snapshot")
//	lead n1 [3s] term=2
//	crash n1 [4s] panic "panic: boom" no=12
//	exit n1 [4s] "exit status 2" tail=("panic: boom")
//	snapshot n1 index=100 term=2
//	sent n1 messages=412 commits=80
//	wal n1 first=1 commit=9 term=2
//	state n1 term=2 vote=7 commit=9
//	entry n1 index=5 term=2 digest=77 put x 1
//
// A line "restored n1 [8s] member=7" says that the member's leads, messages, and log above it are those of an earlier cluster.
func evidenceLines(e Evidence, line func(func(*text)), entries eachEntries) {
	of := func(word string, rest func(*text)) {
		line(func(t *text) {
			t.bare(word)
			t.word(string(e.Node))
			rest(t)
		})
	}
	of("evidence", func(t *text) { writeOptions(t, &e, evidenceFields) })
	for _, era := range e.Earlier {
		leadLines("lead", era.Leads, of)
		writeSent(era.Sent, of)
		if era.WAL != nil {
			walLines(era.WAL, of, entries)
		}
		of("restored", func(t *text) { t.times(era.Until); writeOptions(t, &era, eraFields) })
	}
	leadLines("lead", e.Leads, of)
	for _, c := range e.Crashes {
		of("crash", func(t *text) { t.times(c.At); t.word(c.Class); t.word(c.Line); writeOptions(t, &c, crashFields) })
	}
	for _, x := range e.Exits {
		of("exit", func(t *text) { t.times(x.At); t.word(x.Status); writeOptions(t, &x, exitFields) })
	}
	assertionLines(e.Assertions, of)
	for _, s := range e.Snaps {
		of("snapshot", func(t *text) { writeOptions(t, &s, snapshotFields) })
	}
	writeSent(e.Sent, of)
	if e.WAL != nil {
		walLines(e.WAL, of, entries)
	}
	if e.Disk != nil {
		diskLines(e.Disk, of)
	}
}

func leadLines(word string, leads []Lead, of func(word string, rest func(*text))) {
	for _, l := range leads {
		of(word, func(t *text) { t.times(l.At); writeOptions(t, &l, leadFields) })
	}
}

// eachEntries gives the entries of a log to each, some at a time.
type eachEntries func(log *WAL, each func([]Entry))

func walLines(w *WAL, of func(word string, rest func(*text)), entries eachEntries) {
	of("wal", func(t *text) { writeOptions(t, w, walFields) })
	for _, s := range w.States {
		of("state", func(t *text) { writeOptions(t, &s, stateFields) })
	}
	entries(w, func(part []Entry) {
		for _, entry := range part {
			of("entry", func(t *text) {
				writeOptions(t, &entry, entryFields)
				if entry.Request != nil {
					t.request(*entry.Request)
				}
			})
		}
	})
}

func (s *scanner) evidence(h *History) {
	e := Evidence{Node: NodeID(s.word("a node"))}
	h.Evidence = append(h.Evidence, withOptions(s, e, evidenceFields))
}

// member is the evidence that the line adds to: the last of its node.
func (s *scanner) member(h *History) *Evidence {
	node := NodeID(s.word("a node"))
	for i := len(h.Evidence) - 1; i >= 0; i-- {
		if h.Evidence[i].Node == node {
			return &h.Evidence[i]
		}
	}
	s.fail("no evidence line above for %q", node)
	return &Evidence{}
}

func (s *scanner) lead(h *History) {
	e := s.member(h)
	e.Leads = append(e.Leads, withOptions(s, Lead{At: s.moment()}, leadFields))
}

func (s *scanner) restored(h *History) {
	e := s.member(h)
	era := Era{Until: s.moment(), Leads: e.Leads, WAL: e.WAL, Sent: e.Sent}
	e.Earlier = append(e.Earlier, withOptions(s, era, eraFields))
	e.Leads, e.WAL, e.Sent = nil, nil, nil
}

func (s *scanner) crash(h *History) {
	e := s.member(h)
	c := LogLine{At: s.moment(), Class: s.word("the crash's class"), Line: s.word("the log's line")}
	e.Crashes = append(e.Crashes, withOptions(s, c, crashFields))
}

func (s *scanner) exit(h *History) {
	e := s.member(h)
	x := Exit{At: s.moment(), Status: s.word("the exit status")}
	e.Exits = append(e.Exits, withOptions(s, x, exitFields))
}

func (s *scanner) snapshot(h *History) {
	e := s.member(h)
	e.Snaps = append(e.Snaps, withOptions(s, Snapshot{}, snapshotFields))
}

func (s *scanner) wal(h *History) {
	e := s.member(h)
	e.WAL = new(withOptions(s, WAL{}, walFields))
}

// log is the write-ahead log that the line adds to.
func (s *scanner) log(h *History) *WAL {
	e := s.member(h)
	if e.WAL == nil {
		s.fail("no wal line above for %q", e.Node)
		return &WAL{}
	}
	return e.WAL
}

func (s *scanner) state(h *History) {
	w := s.log(h)
	w.States = append(w.States, withOptions(s, HardState{}, stateFields))
}

func (s *scanner) entry() (x Entry) {
	readOptions(s, &x, entryFields)
	if !s.done() {
		x.Request = &Request{}
		s.request(x.Request)
	}
	return x
}
