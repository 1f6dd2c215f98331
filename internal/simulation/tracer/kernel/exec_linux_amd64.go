//go:build !whitewater_portable

package kernel

import (
	"fmt"
	"os"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/ptrace"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/vdso"
)

// replaceProgram handles the event of a successful execve.
func (t *thread) replaceProgram() {
	p := t.process
	for i, other := range slices.Clone(p.threads) {
		if other == t {
			continue
		}
		if i > 0 { // the main thread has vanished without a status
			other.Wait()
		}
		other.remove()
	}
	t.forgetClosed()
	p.deleteTimers()
	p.faultAction, p.sharesMemory, p.mappings = ptrace.SignalAction{}, false, nil
	t.tid, t.clearTID = 0, 0
	p.releaseParent()
	t.prepareProgram()
}

// prepareProgram replaces a new program's sources of time and randomness, before its first instruction.
func (t *thread) prepareProgram() {
	const codeSegment64 = 0x33
	k := t.kernel
	t.stopped(t.FinishCall())
	if t.Regs.Cs != codeSegment64 {
		giveUp("it runs a 32-bit program", "build it for amd64, or run in real time")
	}
	for _, m := range t.Mappings() { // the program and its dynamic linker
		if path, inside := k.sandbox.Inside(m.Path); inside {
			k.noteInput(path)
		}
	}
	stub, restoreCode, err := t.PlantStub()
	must(err)
	inject := func(number uint64, arguments ...uint64) uint64 {
		r := t.Inject(stub, number, arguments...)
		if r < 0 {
			must(fmt.Errorf("inject %s: %w", lookUp(number).name, unix.Errno(-r)))
		}
		return uint64(r)
	}
	name := t.Regs.Rsp - pageSize
	t.writeBytes(name, []byte(vdsoFile+"\x00"))
	fd := inject(unix.SYS_OPEN, name, unix.O_RDWR)
	inject(unix.SYS_MMAP, vdso.Address, vdso.Size, unix.PROT_READ|unix.PROT_WRITE|unix.PROT_EXEC, unix.MAP_SHARED|unix.MAP_FIXED_NOREPLACE, fd)
	inject(unix.SYS_CLOSE, fd)
	if k.processor.trapsCPUID {
		inject(unix.SYS_ARCH_PRCTL, ptrace.ArchSetCPUID, 0)
	}
	must(restoreCode())
	t.patchAuxiliaryVector()
}

// patchAuxiliaryVector changes what Linux has put on a new program's stack, after the arguments and the environment.
func (t *thread) patchAuxiliaryVector() {
	const atNull, atRandom, atVDSO = 0, 25, 33
	const wordBytes, randomBytes = 8, 16
	address := t.Regs.Rsp + wordBytes*(load[uint64](t, t.Regs.Rsp)+2)
	for load[uint64](t, address) != 0 {
		address += wordBytes
	}
	start := address + wordBytes
	for address = start; ; address += 2 * wordBytes {
		switch entry := load[[2]uint64](t, address); entry[0] {
		case atRandom:
			t.writeBytes(entry[1], t.kernel.randomBytes(randomBytes))
		case atVDSO:
			store(t, address+wordBytes, uint64(vdso.Address))
		case atNull:
			t.process.program, _ = os.Readlink(fmt.Sprintf("/proc/%d/exe", t.TID)) // a stopped tracee has one
			t.process.auxv = t.readBytes(start, make([]byte, address+2*wordBytes-start))
			return
		}
	}
}
