package exchange

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
	"unicode/utf8"
)

// checksum covers what other tools read in an EDN export. Whitewater reads its own records instead, so without this it would pass a file in
// which someone has changed a value or a time.
type checksum struct {
	sum     uint32
	scratch []byte
}

// add takes an operation map.
func (c *checksum) add(op node) {
	c.scratch = c.scratch[:0]
	c.addForm(op)
	c.sum += crc32.ChecksumIEEE(c.scratch)
}

func (c *checksum) addForm(n node) {
	switch {
	case n.isNil():
	case n.kind == 'm':
		c.addUnordered(n.items, 2)
	case n.kind == 't':
		c.addUnordered(n.items, 1)
	case n.kind == 'l':
		for _, item := range n.items {
			c.addForm(item)
		}
	case utf8.ValidString(n.text):
		c.scratch = append(c.scratch, n.text...)
	default: // as appendQuoted writes it
		c.scratch = append(c.scratch, string([]rune(n.text))...)
	}
	c.scratch = append(c.scratch, 0)
}

// addUnordered adds the entries of a map or a set, each of which has so many items. Clojure may write them in another order.
func (c *checksum) addUnordered(items []node, size int) {
	start, sum := len(c.scratch), uint32(0)
	for entry := range slices.Chunk(items, size) {
		if entry[0].kind == 'k' && entry[0].text == ownRecord {
			continue
		}
		for _, item := range entry {
			c.addForm(item)
		}
		sum += crc32.ChecksumIEEE(c.scratch[start:])
		c.scratch = c.scratch[:start]
	}
	c.scratch = binary.BigEndian.AppendUint32(c.scratch, sum)
}

// node returns the checksum as the value of an export's last record.
func (c *checksum) node() node { return number(int64(c.sum)) }
