package cluster

import "time"

// Data describes what a store held before the run. The load stays clear of it: package view shows the store as if it had been empty.
type Data struct {
	Doc      string   // for reports: "backup.db: 1204 keys, 5310 revisions, 3 leases"; "" = nothing to say
	Bytes    int64    // of one member's database; 0 = not known
	Prefix   string   // no key begins with this
	Revision int64    // the newest one
	Leases   []string // their IDs, as history.IDs writes them
	Private  bool     // nothing that may show its keys or values may be kept
	Notes    []string // sentences for the result: what is unusual about the data, and what was changed in the copy because of that

	// Track wraps each client of the view, to see its requests with their full keys; nil = not needed.
	Track func(Client) Client `json:"-"`
}

// slowestBytesPerSecond is how fast a busy machine with a slow disk gets through a database.
const slowestBytesPerSecond = 5 << 20

// Patience is how much longer than on an empty store anything may take that reads or writes all of the data. d may be nil.
func (d *Data) Patience() time.Duration {
	if d == nil {
		return 0
	}
	return time.Duration(d.Bytes/slowestBytesPerSecond) * time.Second
}

// Fill describes objects that a store has before the load.
type Fill struct {
	Bytes    int64   // of all values, with older versions; 0 = none
	Sizes    []int64 // of the objects' values, in turn
	Versions int     // how often each object was written
}

// PrivateFiles is the kind of an entry for Spec.Own that names files with the user's data, as a pattern below the run's folder.
const PrivateFiles = "private"
