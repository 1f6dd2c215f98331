package main

import "hash/crc32"

// command is an entry of the log. With Expect, the key is written only if it has that value.
type command struct {
	Name, Key, Value string
	Expect           *string
	Delete           bool    `json:",omitempty"`
	Append           bool    `json:",omitempty"`
	Session          session `json:",omitzero"`
}

// change is what a command has done. Revisions number the changes, from 1 on.
type change struct {
	Key, Value string
	Deleted    bool `json:",omitempty"`
	Revision   int64
}

// result is the answer to a request.
type result struct {
	Changed  bool
	Last     *change // that gave the key its value before the request; nil = it was absent
	Revision int64   // of the store after the request
}

// data is the state that all members must agree on. The zero value is empty.
type data struct {
	changes []change // all of them, for watches
	values  map[string]*change
	hash    uint32 // the sum of the values' checksums
}

func (d *data) revision() int64 { return int64(len(d.changes)) }

func (d *data) get(key string) result { return result{Last: d.values[key], Revision: d.revision()} }

// do carries out a command. If it is careless, a compare-and-swap keeps the old value.
func (d *data) do(c command, careless bool) result {
	r := d.get(c.Key)
	if r.Last == nil && (c.Delete || c.Expect != nil) || c.Expect != nil && r.Last.Value != *c.Expect {
		return r
	}
	if c.Append && r.Last != nil {
		c.Value = r.Last.Value + " " + c.Value
	}
	if careless && c.Expect != nil {
		c.Value = *c.Expect
	}
	r.Changed, r.Revision = true, r.Revision+1
	d.add(change{Key: c.Key, Value: c.Value, Deleted: c.Delete, Revision: r.Revision})
	return r
}

func (d *data) add(c change) {
	if d.values == nil {
		d.values = map[string]*change{}
	}
	if old := d.values[c.Key]; old != nil {
		d.hash -= old.checksum()
		delete(d.values, c.Key)
	}
	if !c.Deleted {
		d.hash += c.checksum()
		d.values[c.Key] = &c
	}
	d.changes = append(d.changes, c)
}

func (c *change) checksum() uint32 { return crc32.ChecksumIEEE([]byte(c.Key + "=" + c.Value)) }
