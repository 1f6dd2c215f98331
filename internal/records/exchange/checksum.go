package exchange

import (
	"hash/crc32"
	"unicode/utf8"
)

// checksum covers what other tools read in an EDN export. Whitewater reads its own records instead, so without this it would pass a file in
// which someone has changed a value.
type checksum struct {
	sum     uint32
	scratch []byte
}

// add takes an operation map. The order of its fields doesn't matter, because Clojure may rewrite them in another one.
func (c *checksum) add(op node) {
	c.scratch = c.scratch[:0]
	for _, field := range []string{"index", "type", "process", "f", "value"} {
		c.addForm(op.get(field))
	}
	c.sum += crc32.ChecksumIEEE(c.scratch)
}

func (c *checksum) addForm(n node) {
	switch {
	case n.isNil():
	case utf8.ValidString(n.text):
		c.scratch = append(c.scratch, n.text...)
	default: // as appendQuoted writes it
		c.scratch = append(c.scratch, string([]rune(n.text))...)
	}
	for _, item := range n.items {
		c.addForm(item)
	}
	c.scratch = append(c.scratch, 0)
}

// node returns the checksum as the value of an export's last record.
func (c *checksum) node() node { return number(int64(c.sum)) }
