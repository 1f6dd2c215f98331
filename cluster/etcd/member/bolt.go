package member

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
)

// bolt reads a bbolt database (go.etcd.io/bbolt, internal/common). bbolt itself can't be used for damaged files: it trusts them, so it may
// crash the process, or never return.
type bolt struct {
	file     io.ReaderAt
	pageSize int64
	root     uint64
	pages    uint64          // those from here on aren't in use
	seen     map[uint64]bool // a page may only be used once
	maxBytes int64           // of a page with its overflow pages; 0 = only the database's size limits it
}

const (
	boltMagic   = 0xED0CDAED
	boltHeader  = 16 // bytes of a page's header
	boltElement = 16 // bytes of an element's place and size
	boltBranch  = 1  // flag of pages that refer to others
	boltLeaf    = 2  // flag of pages with pairs
)

// openBolt finds the newer one of the two pages that say where everything is. One of them may be damaged.
func openBolt(file io.ReaderAt) (*bolt, error) {
	var newest *bolt
	last := uint64(0)
	for size := int64(512); size <= 64<<10; size *= 2 {
		for _, at := range []int64{0, size} {
			page := make([]byte, boltHeader+64)
			if _, err := file.ReadAt(page, at); err != nil {
				continue
			}
			meta, sum := page[boltHeader:], fnv.New64a()
			sum.Write(meta[:56])
			if binary.LittleEndian.Uint32(meta) != boltMagic || binary.LittleEndian.Uint64(meta[56:]) != sum.Sum64() ||
				int64(binary.LittleEndian.Uint32(meta[8:])) != size {
				continue
			}
			if change := binary.LittleEndian.Uint64(meta[48:]); newest == nil || change > last {
				last = change
				newest = &bolt{file: file, pageSize: size, root: binary.LittleEndian.Uint64(meta[16:]), pages: binary.LittleEndian.Uint64(meta[40:]), seen: map[uint64]bool{}}
			}
		}
	}
	if newest == nil {
		return nil, errors.New("both meta pages are damaged")
	}
	return newest, nil
}

// page reads a page.
func (b *bolt) page(id uint64) ([]byte, error) {
	header := make([]byte, boltHeader)
	if _, err := b.file.ReadAt(header, int64(id)*b.pageSize); err != nil || id >= b.pages {
		return nil, fmt.Errorf("page %d of %d doesn't exist", id, b.pages)
	}
	more := uint64(binary.LittleEndian.Uint32(header[12:]))
	if binary.LittleEndian.Uint64(header) != id || more >= b.pages-id || b.seen[id] || b.maxBytes > 0 && int64(1+more)*b.pageSize > b.maxBytes {
		return nil, fmt.Errorf("page %d is damaged, or used twice", id)
	}
	b.seen[id] = true
	data := make([]byte, int64(1+more)*b.pageSize)
	if _, err := b.file.ReadAt(data, int64(id)*b.pageSize); err != nil {
		return nil, fmt.Errorf("page %d: %w", id, err)
	}
	return data, nil
}

// pair is an element of a page: a pair, or a reference to another page.
type pair struct {
	key, value []byte
	page       uint64 // 0 = it is a pair
}

func pairs(page []byte) ([]pair, error) {
	if len(page) < boltHeader {
		return nil, errors.New("a page is too short")
	}
	flags, all := binary.LittleEndian.Uint16(page[8:]), make([]pair, binary.LittleEndian.Uint16(page[10:]))
	for i := range all {
		at := boltHeader + i*boltElement
		if at+boltElement > len(page) {
			return nil, errors.New("a page has too many elements")
		}
		number := func(i int) uint64 { return uint64(binary.LittleEndian.Uint32(page[at+4*i:])) }
		var start, key, value uint64
		switch flags {
		case boltBranch:
			start, key, all[i].page = number(0), number(1), binary.LittleEndian.Uint64(page[at+8:])
		case boltLeaf:
			start, key, value = number(1), number(2), number(3)
		default:
			return nil, fmt.Errorf("a page has the unknown kind %#x", flags)
		}
		if start += uint64(at); start+key+value > uint64(len(page)) {
			return nil, errors.New("an element is longer than its page")
		}
		all[i].key, all[i].value = page[start:start+key], page[start+key:start+key+value]
	}
	return all, nil
}

// walk calls each for all pairs below a page, in order.
func (b *bolt) walk(page []byte, each func(pair) error) error {
	all, err := pairs(page)
	if err != nil {
		return err
	}
	for i, p := range all {
		if i > 0 && bytes.Compare(all[i-1].key, p.key) >= 0 {
			return fmt.Errorf("key %x comes after %x", p.key, all[i-1].key)
		}
		if p.page == 0 {
			err = each(p)
		} else {
			err = b.walkFrom(p.page, each)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// walkFrom is walk for a page that hasn't been read yet.
func (b *bolt) walkFrom(id uint64, each func(pair) error) error {
	page, err := b.page(id)
	if err != nil {
		return err
	}
	return b.walk(page, each)
}

// last returns the last key below a page.
func (b *bolt) last(page []byte) ([]byte, error) {
	for {
		all, err := pairs(page)
		if err != nil || len(all) == 0 {
			return nil, err
		}
		p := all[len(all)-1]
		if p.page == 0 {
			return p.key, nil
		}
		if page, err = b.page(p.page); err != nil {
			return nil, err
		}
	}
}

// bucket returns the first page of a bucket. A small one is a part of the value that stands for it.
func (b *bolt) bucket(value []byte) ([]byte, error) {
	if len(value) < 16 {
		return nil, errors.New("a bucket is too short")
	}
	if root := binary.LittleEndian.Uint64(value); root != 0 {
		return b.page(root)
	}
	return value[16:], nil
}

// PageBytes returns the size of a database's pages, which is that of the machine that made it.
func PageBytes(database io.ReaderAt) (int, error) {
	b, err := openBolt(database)
	if err != nil {
		return 0, err
	}
	return int(b.pageSize), nil
}
