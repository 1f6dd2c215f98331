package history

import "time"

// Disk says what power cuts would have left of a member's data. It was found by repeating the member's file operations.
type Disk struct {
	Moments int `json:"moments"` // file operations; after each, it is known what is certainly on the disk
	Images  int `json:"images"`  // disks that were read on which only a part of the data survived that wasn't certain
	// Ends is when the record of the file operations was cut off; 0 = it is complete.
	Ends time.Duration `json:"ends,omitempty"`
	// Took is how long it took to find this out, for all members together.
	Took time.Duration `json:"took_ns,omitempty" text:"took"`
	// Opaque says that the driver can't read the files, so that only Starts shows what they have. Unrecorded then describes a file that the
	// member wrote in a way that the record lacks; "" = none was found.
	Opaque     bool   `json:"opaque,omitempty"`
	Unrecorded string `json:"unrecorded,omitempty"`
	// Log says how far the write-ahead log was certain to survive, and Databases what the database contained, each from a moment on.
	Log       []SavedLog      `json:"log" text:"-"`
	Databases []SavedDatabase `json:"databases,omitempty" text:"-"`
	Damage    []DiskDamage    `json:"damage,omitempty" text:"-"`
	Starts    []DiskStart     `json:"starts,omitempty" text:"-"`
}

// SavedLog is the last entry that a power cut leaves in a write-ahead log.
type SavedLog struct {
	At    time.Duration `json:"at" text:"-"`
	Index uint64        `json:"index"`
	Term  uint64        `json:"term"`
}

// SavedDatabase is what a power cut leaves in a database: the changes by all entries up to Index, as the database says, and the
// revision of the last change.
type SavedDatabase struct {
	At       time.Duration `json:"at" text:"-"`
	Index    uint64        `json:"index"`
	Revision int64         `json:"rev"`
}

// DiskDamage is a disk from which a member can't start, by what was read.
type DiskDamage struct {
	At  time.Duration `json:"at"`
	Why string        `json:"why"`
}

// DiskStart is what a real member did that was started, with all others, from the disks that a power cut would have left.
type DiskStart struct {
	At    time.Duration `json:"at" text:"-"`     // the moment of the power cut
	Op    int           `json:"op"`              // the acknowledged write that was looked for
	Kept  bool          `json:"kept"`            // the member has it
	Error string        `json:"error,omitempty"` // why there is no answer
	Ended bool          `json:"ended,omitempty"` // the member's process ended by itself
	// Tail is like Exit.Tail, with newlines between the lines. It is set if the process ended.
	Tail string `json:"tail,omitempty"`

	// The other fields are for opaque disks. Op is then the last write that was acknowledged, and the member was asked for many keys.
	Torn bool `json:"torn,omitempty"` // a random part of what wasn't synced survived
	Keys int  `json:"keys,omitempty"` // that were read
	// Refused is how long the running member was asked for a write without success; 0 = it wasn't asked, or acknowledged one.
	Refused time.Duration `json:"refused,omitempty"`
	// Lost is the write that the member lacks, if it isn't Kept and there is no Error. Key, Found, and Value are the read that shows it.
	Lost  int    `json:"lost,omitempty"`
	Key   string `json:"key,omitempty"`
	Found bool   `json:"found,omitempty"`
	Value string `json:"value,omitempty"`
}

// diskLines writes them, a line for each moment:
//
//	disk n1 moments=900 images=40
//	saved-log n1 [3s] index=5 term=2
//	saved-db n1 [3s] index=4 rev=3
//	damage n1 [3s] "the log can't be read"
//	started n1 [3s] op=7 kept
func diskLines(d *Disk, of func(word string, rest func(*text))) {
	of("disk", func(t *text) { writeOptions(t, d, diskFields) })
	for _, x := range d.Log {
		of("saved-log", func(t *text) { t.times(x.At); writeOptions(t, &x, savedLogFields) })
	}
	for _, x := range d.Databases {
		of("saved-db", func(t *text) { t.times(x.At); writeOptions(t, &x, savedDatabaseFields) })
	}
	for _, x := range d.Damage {
		of("damage", func(t *text) { t.times(x.At); t.word(x.Why) })
	}
	for _, x := range d.Starts {
		of("started", func(t *text) { t.times(x.At); writeOptions(t, &x, diskStartFields) })
	}
}

func (s *scanner) diskLine(h *History) {
	e := s.member(h)
	e.Disk = new(withOptions(s, Disk{}, diskFields))
}

// disk is the disk that the line adds to.
func (s *scanner) disk(h *History) *Disk {
	e := s.member(h)
	if e.Disk == nil {
		s.fail("no disk line above for %q", e.Node)
		return &Disk{}
	}
	return e.Disk
}

func (s *scanner) savedLog(h *History) {
	d := s.disk(h)
	d.Log = append(d.Log, withOptions(s, SavedLog{At: s.moment()}, savedLogFields))
}

func (s *scanner) savedDatabase(h *History) {
	d := s.disk(h)
	d.Databases = append(d.Databases, withOptions(s, SavedDatabase{At: s.moment()}, savedDatabaseFields))
}

func (s *scanner) damage(h *History) {
	d := s.disk(h)
	d.Damage = append(d.Damage, DiskDamage{At: s.moment(), Why: s.word("the damage")})
}

func (s *scanner) started(h *History) {
	d := s.disk(h)
	d.Starts = append(d.Starts, withOptions(s, DiskStart{At: s.moment()}, diskStartFields))
}
