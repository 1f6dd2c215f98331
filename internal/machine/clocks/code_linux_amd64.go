//go:build !whitewater_portable

package clocks

import (
	"bytes"
	"encoding/binary"
	"unsafe"
)

// functions returns where the functions are that are copied into other processes.
func functions() (reserve, gettime, timeofday, seconds uintptr)

const (
	blank   = 0x5757575757575757 // stands for the address of the process's page
	longest = 256                // bytes of a function
)

// copied returns the machine code of a function for a process whose page has this address.
func copied(function uintptr, page int64) []byte {
	text := unsafe.Slice((*byte)(*(*unsafe.Pointer)(unsafe.Pointer(&function))), longest) // the program's code, which never moves
	end := bytes.Index(text, []byte{0xc3, 0x0f, 0x0b}) + 1                                // RET, then UNDEF
	return bytes.ReplaceAll(text[:end], address(blank), address(page))
}

func address(a int64) []byte { return binary.LittleEndian.AppendUint64(nil, uint64(a)) }
