package counting

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"sort"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
)

var order = binary.LittleEndian

// program is a Go binary for linux/amd64 with the tables of its runtime. Unlike debug/gosym, it knows frame sizes and inlined calls.
type program struct {
	file      *elf.File
	content   []byte
	symbols   map[string]uint32
	start     uint32 // the address of text
	text      []byte
	functions []function // in the order of their addresses

	names, units, files, values []byte // the parts of .gopclntab
}

// function is the code from entry up to, but not including, end.
type function struct {
	name       string
	entry, end uint32
	record     []byte // runtime._func, and what follows it
}

// Positions in runtime._func.
const (
	nameField      = 4
	recoveryField  = 12
	frameField     = 16
	fileField      = 20
	lineField      = 24
	tablesField    = 28
	unitField      = 32
	dataCountField = 43
	recordBytes    = 44
)

// The table of inlined calls: its number among the function's tables and among its data, and the size of an entry.
const inlineTable, inlineData, inlineBytes = 2, 3, 16

func (f *function) field(at int) uint32 { return order.Uint32(f.record[at:]) }

func openProgram(content []byte) (*program, error) {
	file, err := elf.NewFile(bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	text, table := file.Section(".text"), file.Section(".gopclntab")
	if text == nil || table == nil || file.Type != elf.ET_EXEC || file.Machine != elf.EM_X86_64 {
		return nil, errors.New("it isn't a Go binary for amd64 with fixed addresses")
	}
	symbols, err := file.Symbols()
	if err != nil {
		return nil, err
	}
	p := &program{file: file, content: content, symbols: map[string]uint32{}, start: uint32(text.Addr), text: content[text.Offset:][:text.Size]}
	for _, s := range symbols {
		if s.Name == stateSymbol || s.Name == dataSymbol {
			p.symbols[s.Name] = uint32(s.Value)
		}
	}
	for _, name := range []string{stateSymbol, dataSymbol} {
		if p.symbols[name] == 0 {
			return nil, fmt.Errorf("it has no symbol %s", name)
		}
	}
	return p, p.readFunctions(content[table.Offset:][:table.Size])
}

const (
	stateSymbol = "syscall.simCount"
	dataSymbol  = "go:func.*"
)

func (p *program) readFunctions(table []byte) error {
	const sinceGo120 = 0xfffffff1
	if order.Uint32(table) != sinceGo120 {
		return errors.New("its function table has an unknown format")
	}
	word := func(i int) uint64 { return order.Uint64(table[8+8*i:]) }
	p.names, p.units, p.files, p.values = table[word(3):], table[word(4):], table[word(5):], table[word(6):]
	index := table[word(7):]
	p.functions = make([]function, word(0))
	for i := range p.functions {
		f := &p.functions[i]
		f.entry, f.end, f.record = p.start+order.Uint32(index[8*i:]), p.start+order.Uint32(index[8*i+8:]), index[order.Uint32(index[8*i+4:]):]
		f.name = textAt(p.names, f.field(nameField))
	}
	return nil
}

func textAt(table []byte, at uint32) string {
	text, _, _ := bytes.Cut(table[at:], []byte{0})
	return string(text)
}

// memory returns what the file has from an address to the end of its segment, or nil.
func (p *program) memory(address uint32) []byte {
	for _, segment := range p.file.Progs {
		if at := uint64(address) - segment.Vaddr; segment.Type == elf.PT_LOAD && at < segment.Filesz {
			return p.content[segment.Off+at : segment.Off+segment.Filesz]
		}
	}
	return nil
}

// find returns the position of the function that has an address, or -1.
func (p *program) find(address uint32) int {
	i := sort.Search(len(p.functions), func(i int) bool { return p.functions[i].end > address })
	if i == len(p.functions) || address < p.functions[i].entry {
		return -1
	}
	return i
}

// cursor reads a table that has a value for each address of a function. The addresses that it is asked for must not decrease.
type cursor struct {
	rest  []byte
	until uint32
	value int32
	begun bool
}

func (p *program) cursor(f *function, table uint32) cursor {
	if table == 0 {
		return cursor{value: -1}
	}
	return cursor{rest: p.values[table:], until: f.entry, value: -1}
}

// at returns the value for an address, or -1 if there is none.
func (c *cursor) at(address uint32) int32 {
	for c.until <= address {
		if len(c.rest) == 0 || c.rest[0] == 0 && c.begun {
			return -1
		}
		change, n := binary.Varint(c.rest)
		length, m := binary.Uvarint(c.rest[n:])
		c.rest, c.value, c.until, c.begun = c.rest[n+m:], c.value+int32(change), c.until+uint32(length), true
	}
	return c.value
}

func (p *program) valueAt(f *function, table, address uint32) int32 {
	c := p.cursor(f, table)
	return c.at(address)
}

// frames returns the calls at an address, from the innermost inlined one to the function that has the code.
func (p *program) frames(f *function, address uint32) (all []work.Frame) {
	var table uint32
	var calls []byte
	if tables := int(f.field(tablesField)); tables > inlineTable && f.record[dataCountField] > inlineData {
		if data := f.field(recordBytes + 4*(tables+inlineData)); data != ^uint32(0) {
			table, calls = f.field(recordBytes+4*inlineTable), p.memory(p.symbols[dataSymbol]+data)
		}
	}
	for {
		frame := work.Frame{Function: f.name, Line: max(0, int(p.valueAt(f, f.field(lineField), address)))}
		if file := p.valueAt(f, f.field(fileField), address); file >= 0 {
			if at := order.Uint32(p.units[4*(f.field(unitField)+uint32(file)):]); at != ^uint32(0) {
				frame.File = textAt(p.files, at)
			}
		}
		inlined := p.valueAt(f, table, address)
		if inlined >= 0 {
			call := calls[inlineBytes*inlined:]
			frame.Function, address = textAt(p.names, order.Uint32(call[4:])), f.entry+order.Uint32(call[8:])
		}
		frame.Function = withoutTypeArguments(frame.Function)
		if all = append(all, frame); inlined < 0 {
			return all
		}
	}
}

// withoutTypeArguments writes a generic function's name as stack traces do.
func withoutTypeArguments(name string) string {
	if from, to := strings.IndexByte(name, '['), strings.LastIndexByte(name, ']'); 0 <= from && from < to {
		return name[:from] + "[...]" + name[to+1:]
	}
	return name
}
