//go:build !whitewater_portable

package vdso

import (
	"debug/elf"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/ptrace"
)

// The library is one page of code, followed by one page with the Clock.
const (
	// Address is where every program has the library. The sanitizers of LLVM and Go allow application memory there.
	Address = 0x7f00_0000_0000
	// Size is that of both pages.
	Size = 2 * clockOffset
	// clockOffset is the position of the Clock.
	clockOffset = 0x1000
	// StubAddress has a ptrace.Stub.
	StubAddress = Address + clockOffset - 16

	clockAddress = Address + clockOffset
)

// PreemptCall is the number of the system call that a thread makes when the clock has reached Clock.Limit.
const PreemptCall = 1000

// readingNanos is how long it takes to read the clock. It lets a loop that waits for some time come to an end.
const readingNanos = 200

// Clock is shared by the tracer and all of its processes. Times are nanoseconds.
type Clock struct {
	Now   int64 // on the monotonic clock of the conductor's turns
	Limit int64 // at which a thread that only reads the clock is preempted
	// These offsets turn Now into CLOCK_REALTIME and CLOCK_MONOTONIC.
	DateOffset, MonotonicOffset int64
}

// The clock IDs that the library answers, as bit sets. It makes a system call for the others.
const (
	dateClocks      = 1<<unix.CLOCK_REALTIME | 1<<unix.CLOCK_REALTIME_COARSE
	monotonicClocks = 1<<unix.CLOCK_MONOTONIC | 1<<unix.CLOCK_MONOTONIC_RAW | 1<<unix.CLOCK_MONOTONIC_COARSE | 1<<unix.CLOCK_BOOTTIME
)

// code is enough room for any function in the assembly file. Those only have jumps within themselves, so they can be copied.
type code [256]byte

// functions returns the machine code of the functions in symbolNames.
func functions() (clockGettime, gettimeofday, time, getcpu *code)

var symbolNames = [...]string{"__vdso_clock_gettime", "__vdso_gettimeofday", "__vdso_time", "__vdso_getcpu"}

const symbolCount = 1 + len(symbolNames) // the first symbol of an ELF file is empty

// image is the smallest ELF file that glibc, musl, Go, and rustix accept as a vDSO.
type image struct {
	header   elf.Header64
	segments [2]elf.Prog64
	dynamic  [9]elf.Dyn64
	symbols  [symbolCount]elf.Sym64
	hash     hashTable
	version  versionDefinition
	versions [symbolCount]uint16 // of the symbols
	names    [128]byte
	code     [len(symbolNames)]code
}

// hashTable is a System V hash table with a single bucket.
type hashTable struct {
	buckets, chains, first uint32
	next                   [symbolCount]uint32
}

// versionDefinition is an Elf64_Verdef, followed by its one Elf64_Verdaux.
type versionDefinition struct {
	revision, _, index, nameCount uint16
	hash, nameOffset, _           uint32
	name, _                       uint32
}

// Write writes the library into Size bytes of memory, and returns its clock.
func Write(memory []byte) *Clock {
	var im image
	im.addHeaders()
	names := "\x00linux-vdso.so.1\x00"
	const versionName, versionHash, versionIndex = "LINUX_2.6\x00", 0x3ae75f6, 2
	im.version = versionDefinition{
		revision: 1, index: versionIndex, nameCount: 1, hash: versionHash, nameOffset: uint32(unsafe.Offsetof(im.version.name)), name: uint32(len(names)),
	}
	names += versionName
	clockGettime, gettimeofday, time, getcpu := functions()
	for i, function := range []*code{clockGettime, gettimeofday, time, getcpu} {
		im.code[i], im.versions[1+i] = *function, versionIndex
		im.symbols[1+i] = elf.Sym64{
			Name: uint32(len(names)), Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1,
			Value: uint64(unsafe.Offsetof(im.code)) + uint64(i*len(function)), Size: uint64(len(function)),
		}
		im.hash.next[1+i], im.hash.first = im.hash.first, uint32(1+i)
		names += symbolNames[i] + "\x00"
	}
	im.hash.buckets, im.hash.chains = 1, uint32(symbolCount)
	copy(im.names[:], names)
	copy(memory, ptrace.Bytes(&im))
	copy(memory[StubAddress-Address:], ptrace.Stub)
	return (*Clock)(unsafe.Pointer(&memory[clockOffset]))
}

func (im *image) addHeaders() {
	im.header = elf.Header64{
		Ident: [elf.EI_NIDENT]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), byte(elf.EV_CURRENT)},
		Type:  uint16(elf.ET_DYN), Machine: uint16(elf.EM_X86_64), Version: uint32(elf.EV_CURRENT), Ehsize: uint16(unsafe.Sizeof(im.header)),
		Phoff: uint64(unsafe.Offsetof(im.segments)), Phentsize: uint16(unsafe.Sizeof(im.segments[0])), Phnum: uint16(len(im.segments)),
	}
	at, size := uint64(unsafe.Offsetof(im.dynamic)), uint64(unsafe.Sizeof(im.dynamic))
	im.segments = [...]elf.Prog64{
		{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Filesz: clockOffset, Memsz: clockOffset, Align: clockOffset},
		{Type: uint32(elf.PT_DYNAMIC), Flags: uint32(elf.PF_R), Off: at, Vaddr: at, Filesz: size, Memsz: size, Align: 8},
	}
	im.dynamic = [...]elf.Dyn64{
		{Tag: int64(elf.DT_SONAME), Val: 1},
		{Tag: int64(elf.DT_HASH), Val: uint64(unsafe.Offsetof(im.hash))},
		{Tag: int64(elf.DT_STRTAB), Val: uint64(unsafe.Offsetof(im.names))},
		{Tag: int64(elf.DT_STRSZ), Val: uint64(len(im.names))},
		{Tag: int64(elf.DT_SYMTAB), Val: uint64(unsafe.Offsetof(im.symbols))},
		{Tag: int64(elf.DT_SYMENT), Val: elf.Sym64Size},
		{Tag: int64(elf.DT_VERDEF), Val: uint64(unsafe.Offsetof(im.version))},
		{Tag: int64(elf.DT_VERSYM), Val: uint64(unsafe.Offsetof(im.versions))},
		{Tag: int64(elf.DT_NULL)},
	}
}

// Only the assembly code uses these constants, which linters can't see.
var _ = [...]uint64{clockAddress, readingNanos, dateClocks, monotonicClocks}
