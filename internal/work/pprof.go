package work

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

// The numbers of the fields of a profile, in github.com/google/pprof/proto/profile.proto.
const (
	typeField     = 1
	sampleField   = 2
	mappingField  = 3
	locationField = 4
	functionField = 5
	stringField   = 6
	commentField  = 13
	defaultField  = 14
)

// message is an encoded message of Protocol Buffers.
type message []byte

// numbers returns a message whose fields, from the first on, are some numbers.
func numbers(values ...uint64) (m message) {
	for i, value := range values {
		m = m.number(i+1, value)
	}
	return m
}

func (m message) number(field int, value uint64) message {
	return binary.AppendUvarint(append(m, byte(field<<3)), value)
}

func (m message) bytes(field int, value []byte) message {
	return append(binary.AppendUvarint(append(m, byte(field<<3|2)), uint64(len(value))), value...)
}

// Encode returns the profile in the format of pprof. Its values are those of 1,000 operations. A function's shape is in its system name.
func (p *Profile) Encode() []byte {
	var out, texts message
	known := map[string]uint64{}
	text := func(s string) uint64 {
		if _, has := known[s]; !has {
			known[s], texts = uint64(len(known)), texts.bytes(stringField, []byte(s))
		}
		return known[s]
	}
	text("")
	for _, kind := range Kinds {
		out = out.bytes(typeField, numbers(text(kind.Name), text(map[bool]string{true: "bytes", false: "count"}[kind.Bytes])))
	}
	out = out.bytes(mappingField, numbers(1, 0, 0, 0, text("server"), 0, 1, 1, 1, 1)) // it needs no binary for its symbols
	functions := map[Frame]uint64{}
	for i, frame := range p.Frames {
		f := Frame{Function: frame.Function, File: frame.File, Shape: frame.Shape}
		if functions[f] == 0 {
			functions[f] = uint64(len(functions) + 1)
			out = out.bytes(functionField, numbers(functions[f], text(f.Function), text(fmt.Sprintf("%08x", f.Shape)), text(f.File)))
		}
		out = out.bytes(locationField, numbers(uint64(i+1), 1).bytes(4, numbers(functions[f], uint64(frame.Line))))
	}
	for _, s := range p.Samples {
		var stack, values []byte
		for _, frame := range s.Stack {
			stack = binary.AppendUvarint(stack, uint64(frame+1))
		}
		for kind, value := range s.Values {
			values = binary.AppendUvarint(values, Kind(kind).stored(value))
		}
		sample := message{}.bytes(1, stack).bytes(2, values)
		if s.Role != All {
			sample = sample.bytes(3, numbers(text("role"), text(string(s.Role))))
		}
		out = out.bytes(sampleField, sample)
	}
	out = out.number(commentField, text("The work of 1,000 operations, counted in a simulation")).number(defaultField, text(Kinds[Instructions].Name))
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(append(out, texts...)) // a buffer takes everything
	_ = w.Close()
	return packed.Bytes()
}

// mostBytes limits a profile that is read, after unpacking.
const mostBytes = 256 << 20

var errDamaged = errors.New("it isn't a profile that Whitewater has written")

// Decode reads what Encode has written.
func Decode(packed []byte) (*Profile, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, errDamaged
	}
	data, err := io.ReadAll(io.LimitReader(r, mostBytes))
	d := decoder{broken: err != nil}
	whole := d.split(data)
	for _, text := range whole.parts[stringField] {
		d.texts = append(d.texts, string(text))
	}
	var columns []int
	for _, part := range whole.parts[typeField] {
		name := d.text(d.split(part).numbers[1])
		columns = append(columns, slices.IndexFunc(Kinds[:], func(k Description) bool { return k.Name == name }))
	}
	p := &Profile{Frames: d.frames(whole)}
	for _, part := range whole.parts[sampleField] {
		p.Samples = append(p.Samples, d.sample(d.split(part), columns, len(p.Frames)))
	}
	if d.broken || len(columns) == 0 {
		return nil, errDamaged
	}
	return p, nil
}

// decoder goes on with zeros after it has met something invalid.
type decoder struct {
	broken bool
	texts  []string
}

// fields are those of a message, by their numbers.
type fields struct {
	numbers [16]uint64
	parts   [16][][]byte
}

func (f *fields) first(field int) []byte {
	if len(f.parts[field]) == 0 {
		return nil
	}
	return f.parts[field][0]
}

func (d *decoder) split(data []byte) *fields {
	f := &fields{}
	for len(data) > 0 && !d.broken {
		tag := d.number(&data)
		switch value := d.number(&data); {
		case tag < 16<<3 && tag&7 == 0:
			f.numbers[tag>>3] = value
		case tag < 16<<3 && tag&7 == 2 && value <= uint64(len(data)):
			f.parts[tag>>3], data = append(f.parts[tag>>3], data[:value]), data[value:]
		default:
			d.broken = true
		}
	}
	return f
}

func (d *decoder) number(data *[]byte) uint64 {
	value, n := binary.Uvarint(*data)
	if n <= 0 {
		d.broken, n = true, len(*data)
	}
	*data = (*data)[n:]
	return value
}

func (d *decoder) text(at uint64) string {
	if at >= uint64(len(d.texts)) {
		d.broken = true
		return ""
	}
	return strings.ToValidUTF8(d.texts[at], "?")
}

func (d *decoder) frames(whole *fields) (all []Frame) {
	functions := map[uint64]Frame{}
	for _, part := range whole.parts[functionField] {
		f := d.split(part).numbers
		shape, _ := strconv.ParseUint(d.text(f[3]), 16, 32) // without one, the function counts as unchanged
		functions[f[1]] = Frame{Function: d.text(f[2]), File: d.text(f[4]), Shape: uint32(shape)}
	}
	for i, part := range whole.parts[locationField] {
		location := d.split(part)
		line := d.split(location.first(4)).numbers
		frame, known := functions[line[1]]
		frame.Line, d.broken = int(line[2]), d.broken || !known || location.numbers[1] != uint64(i+1)
		all = append(all, frame)
	}
	return all
}

// sample decodes a sample. columns has the kind of each value, or -1 for one that only a later version knows.
func (d *decoder) sample(f *fields, columns []int, frames int) (s Sample) {
	const deepest = 4096
	for stack := f.first(1); len(stack) > 0; {
		at := d.number(&stack) - 1
		d.broken = d.broken || at >= uint64(frames) || len(s.Stack) == deepest
		s.Stack = append(s.Stack, int32(at))
	}
	values := f.first(2)
	for _, kind := range columns {
		if value := d.number(&values); kind >= 0 {
			s.Values[kind] = float64(value) / Kind(kind).scale()
		}
	}
	s.Role = Role(d.text(d.split(f.first(3)).numbers[2]))
	return s
}
