//go:build !whitewater_portable

package clocks

import (
	"encoding/binary"
	"io"
	"math"
	"math/bits"
	"os"
	"time"
)

// The page of a process, as its functions read it. They are in code_linux_amd64.s.
const (
	pageSize     = 4096
	readingsAt   = 16
	readingSize  = 16
	settingsAt   = 256
	settingsSize = clockCount * 24
	clockCount   = 12
	normal       = 1 << 32 // the rate of a clock that is as fast as usual
)

// setting converts the time of one clock: shown = To + (right - From) * Rate / 2^32.
type setting struct{ From, To, Rate int64 }

type settings [clockCount]setting

func unchanged() (s settings) {
	for i := range s {
		s[i].Rate = normal
	}
	return s
}

// changed returns the setting from now on.
func (s setting) changed(now int64, change Change) setting {
	high, low := bits.Mul64(uint64(now-s.From), uint64(s.Rate))
	shown := s.To + int64(high<<32|low>>32)
	return setting{From: now, To: shown + int64(change.Jump), Rate: int64(math.Round(change.Rate * normal))}
}

type page struct {
	memory *os.File // of the process
	at     int64
	uses   int64
}

// missing reports whether the process hasn't mapped the page yet.
func (p *page) missing() bool {
	_, err := p.memory.ReadAt(make([]byte, pageSize), p.at)
	return err != nil
}

// inherited returns the settings that a process got from its parent, if any, and keeps use from overwriting them.
func (p *page) inherited() (s settings, err error) {
	var place int64
	if err := binary.Read(io.NewSectionReader(p.memory, p.at, pageSize), binary.LittleEndian, &place); err != nil || place == 0 {
		return unchanged(), err
	}
	p.uses = (place-settingsAt)/settingsSize + 1
	err = binary.Read(io.NewSectionReader(p.memory, p.at+place, settingsSize), binary.LittleEndian, &s)
	return s, err
}

// use replaces the settings. Earlier ones stay in the page for a while, because a thread may still use them.
func (p *page) use(s settings) error {
	const versions = (pageSize - settingsAt) / settingsSize
	place := settingsAt + p.uses%versions*settingsSize
	p.uses++
	if err := binary.Write(io.NewOffsetWriter(p.memory, p.at+place), binary.LittleEndian, s); err != nil {
		return err
	}
	_, err := p.memory.WriteAt(binary.LittleEndian.AppendUint64(nil, uint64(place)), p.at)
	return err
}

func (p *page) reading(id int64) (Reading, error) {
	data := make([]byte, readingSize)
	if _, err := p.memory.ReadAt(data, p.at+readingsAt+id*readingSize); err != nil {
		return Reading{}, err
	}
	right, shown := binary.LittleEndian.Uint64(data), binary.LittleEndian.Uint64(data[8:])
	return Reading{Shown: time.Duration(shown), Right: time.Duration(right)}, nil
}
