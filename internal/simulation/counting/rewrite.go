package counting

import (
	"bytes"
	"cmp"
	"debug/elf"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
)

const (
	pageBytes      = 4096
	jumpBytes      = 5
	shortJumpBytes = 2
)

// Rewrite returns a binary that counts its work. The original must have been built with overlay.Files.Counting, and with its symbols.
func Rewrite(original []byte) ([]byte, error) {
	p, err := openProgram(original)
	if err != nil {
		return nil, err
	}
	t := &translator{program: p, marks: p.explore(), moved: make([]uint32, len(p.text)+1), resumes: map[uint32]uint32{}, state: p.symbols[stateSymbol]}
	for _, segment := range p.file.Progs {
		t.base = max(t.base, uint32(roundUp(segment.Vaddr+segment.Memsz)))
	}
	if err := t.translateAll(); err != nil {
		return nil, err
	}
	text, err := t.entrances()
	if err != nil {
		return nil, err
	}
	out := make([]byte, roundUp(uint64(len(original))), len(original)+pageBytes+len(t.code)+4*len(t.shapes))
	copy(out, original)
	copy(out[p.file.Section(".text").Offset:], text)
	if err := t.addSegment(out); err != nil {
		return nil, err
	}
	return binary.Append(append(out, t.code...), order, t.shapes) // Open finds the shapes at the end
}

func roundUp(n uint64) uint64 { return (n + pageBytes - 1) &^ (pageBytes - 1) }

// translateAll writes the copy, followed by the table that leads back from it.
func (t *translator) translateAll() (err error) {
	t.code, t.shapes = make([]byte, 0, 4*len(t.text)), make([]uint32, len(t.functions))
	for i := range t.functions {
		switch f := &t.functions[i]; f.name {
		case "syscall.simCountOverflow":
			t.overflow = f.entry
		case "syscall.simCountSignal":
			t.signal = f.entry
		}
	}
	for i := range t.functions {
		if t.shapes[i], err = t.translate(&t.functions[i]); err != nil {
			return err
		}
	}
	if t.overflow == 0 || t.signal == 0 || t.signalWords == 0 {
		return errors.New("it lacks the sampling functions")
	}
	for _, j := range t.jumps {
		to := t.copyOf(j.target)
		if to == 0 {
			return fmt.Errorf("%s jumps into the middle of an instruction", t.functions[t.find(j.target)].name)
		}
		order.PutUint32(t.code[j.at:], to-t.base-uint32(j.at+4))
	}
	order.PutUint32(t.code[t.signalWords:], t.here())
	order.PutUint32(t.code[t.signalWords+4:], uint32(len(t.pairs)/2))
	t.code, err = binary.Append(t.code, order, t.pairs)
	return err
}

// copyOf returns where the code of an original address runs, or 0 if it doesn't begin a block.
func (t *translator) copyOf(address uint32) uint32 {
	if at := address - t.start; at < uint32(len(t.text)) && t.marks[at]&reached != 0 {
		return t.moved[at]
	}
	return address
}

// entrances returns what takes the place of the original code: calls, jumps to the copy, and breakpoints between them.
func (t *translator) entrances() ([]byte, error) {
	text, taken := bytes.Repeat([]byte{opBreak}, len(t.text)), make([]bool, len(t.text))
	put := func(at int, code ...byte) {
		for i := range copy(text[at:], code) {
			taken[at+i] = true
		}
	}
	leave := func(from, at int) { // to the copy of from
		to := cmp.Or(t.resumes[t.start+uint32(from)], t.moved[from])
		put(at, order.AppendUint32([]byte{opJump}, to-t.start-uint32(at+jumpBytes))...)
	}
	for i := range t.functions {
		if f := &t.functions[i]; t.kept(f) {
			put(int(f.entry-t.start), t.text[f.entry-t.start:f.end-t.start]...)
		}
	}
	for _, in := range t.calls {
		at := int(in.address - t.start)
		if put(at, t.text[at:at+in.size]...); in.opcode == opCall {
			order.PutUint32(text[at+in.size-4:], t.copyOf(in.target())-in.next())
		}
	}
	var cramped []int
	for at, room := len(text)-1, 1; at >= 0; at, room = at-1, room+1 {
		switch {
		case taken[at]:
		case t.marks[at]&entered == 0:
			continue
		case room >= jumpBytes:
			leave(at, at)
		case room >= shortJumpBytes:
			put(at, opShortJump, 0)
			cramped = append(cramped, at)
		default: // the instruction has one byte, and can run here
			put(at, t.text[at])
		}
		room = 0
	}
	for _, at := range cramped {
		next := at + shortJumpBytes
		free := max(0, next-128)
		for ; slices.Contains(taken[free:min(free+jumpBytes, len(text))], true); free++ {
			if free == next+127 || free+jumpBytes >= len(text) {
				return nil, fmt.Errorf("%s has no room for a jump", t.functions[t.find(t.start+uint32(at))].name)
			}
		}
		text[at+1] = byte(free - next)
		leave(at, free)
	}
	return text, nil
}

// addSegment has the copy loaded from the end of a file. The new segment takes the place of the note with the build's ID.
func (t *translator) addSegment(file []byte) error {
	var head elf.Header64
	if _, err := binary.Decode(file, order, &head); err != nil {
		return err
	}
	segments := make([]elf.Prog64, head.Phnum)
	if _, err := binary.Decode(file[head.Phoff:], order, segments); err != nil {
		return err
	}
	note := slices.IndexFunc(segments, func(s elf.Prog64) bool { return elf.ProgType(s.Type) == elf.PT_NOTE })
	if note < 0 {
		return errors.New("it has no room for another segment")
	}
	segments = append(slices.Delete(segments, note, note+1), elf.Prog64{
		Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Off: uint64(len(file)), Vaddr: uint64(t.base), Paddr: uint64(t.base),
		Filesz: uint64(len(t.code)), Memsz: uint64(len(t.code)), Align: pageBytes,
	})
	_, err := binary.Encode(file[head.Phoff:], order, segments)
	return err
}
