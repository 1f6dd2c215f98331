// Package symbols translates between the addresses of a Go binary for linux/amd64 and its source code. It needs no debug information.
package symbols

import (
	"debug/elf"
	"debug/gosym"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
)

// Table has the functions and lines of one binary. It is safe for concurrent use.
type Table struct {
	path    string
	fileGap int64 // an address of code minus its position in the file

	mu    sync.Mutex // gosym fills its caches without a lock
	table *gosym.Table
	known map[uint64]Position
}

// Position is a line in a function. The file's name is as the compiler has recorded it.
type Position struct {
	Function, File string
	Line           int
}

// Function is the code of a function: the addresses from Entry up to, but not including, End.
type Function struct{ Entry, End uint64 }

// Read reads the table of a binary.
func Read(path string) (t *Table, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("read the symbols of %s: %w", path, err)
		}
	}()
	file, err := elf.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, lines := file.Section(".text"), file.Section(".gopclntab")
	if text == nil || lines == nil {
		return nil, errors.New("it isn't a Go binary")
	}
	data, err := lines.Data()
	if err != nil {
		return nil, err
	}
	t = &Table{path: path, fileGap: int64(text.Addr) - int64(text.Offset), known: map[uint64]Position{}}
	t.table, err = gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
	return t, err
}

// Call returns the position of the call that returns to an address. It is the zero value if no function has that address.
func (t *Table) Call(returnsTo uint64) Position {
	t.mu.Lock()
	defer t.mu.Unlock()
	p, known := t.known[returnsTo]
	if known {
		return p
	}
	if f := t.table.PCToFunc(returnsTo - 1); f != nil {
		p = t.within(f, returnsTo-1)
	}
	t.known[returnsTo] = p
	return p
}

// within returns the position of an address in a function's own file. Code that was inlined from another file follows the line that calls it.
func (t *Table) within(f *gosym.Func, address uint64) Position {
	own, _, _ := t.table.PCToLine(f.Entry)
	for ; ; address-- {
		if file, line, _ := t.table.PCToLine(address); file == own || address == f.Entry {
			return Position{f.Name, file, line}
		}
	}
}

// Find returns the functions with a name. A generic function has one for each instance.
func (t *Table) Find(name string) (found []Function) {
	for i := range t.table.Funcs {
		if f := &t.table.Funcs[i]; f.Name == name {
			found = append(found, Function{f.Entry, f.End})
		}
	}
	return found
}

// Calls returns the addresses in a function to which its direct calls of some others return.
func (t *Table) Calls(in Function, of []Function) (returns []uint64, err error) {
	file, err := os.Open(t.path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	code := make([]byte, in.End-in.Entry)
	if _, err := file.ReadAt(code, int64(in.Entry)-t.fileGap); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	// The code isn't decoded. Other bytes hardly ever look like a call that leads exactly to one of a few entries.
	const call, callBytes = 0xe8, 5
	for i := 0; i+callBytes <= len(code); i++ {
		next := in.Entry + uint64(i+callBytes)
		to := next + uint64(int32(binary.LittleEndian.Uint32(code[i+1:])))
		if code[i] == call && slices.ContainsFunc(of, func(f Function) bool { return f.Entry == to }) {
			returns = append(returns, next)
		}
	}
	return returns, nil
}

// Files returns the names of all source files.
func (t *Table) Files() []string {
	return slices.Sorted(maps.Keys(t.table.Files))
}
