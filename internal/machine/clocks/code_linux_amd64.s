//go:build !whitewater_portable

#include "textflag.h"

// The functions of this file are copied into other processes, where they replace those of the vDSO. Their callers are written in
// C: arguments are in DI and SI, the result is in AX, and only AX, CX, DX, SI, DI, and R8 to R11 may change.

// memory stands for the address of a page of the process's own memory. The copies have that address in its place.
#define memory $0x5757575757575757

// Numbers of system calls.
#define mmap 9
#define clock_gettime 228

// CONVERT reads clock DI into the seconds and nanoseconds at SI and converts them:
//
//	shown = to + max(0, right - from) * rate / 2^32
//
// (The time is read before the settings. If they were replaced in between, it is earlier than from.)
//
// The page begins with the place of the settings that apply: from, to, and rate of each clock. Settings are never changed, only
// replaced as a whole, so that a thread which is interrupted here never mixes them. From byte 16 on, the page has the right and the
// shown time of the last reading of each clock. AX is 0 at the end, or the error of the system call. R9 is the address of the time.
#define CONVERT \
	MOVL  DI, R8; \
	MOVQ  SI, R9; \
	MOVL  $clock_gettime, AX; \
	SYSCALL; \
	TESTL AX, AX; \
	JNE   done; \
	CMPL  R8, $12; \
	JCC   done; \
	MOVQ  memory, R10; \
	MOVQ  (R10), R11; \
	ADDQ  R10, R11; \
	LEAQ  (R8)(R8*2), CX; \
	LEAQ  (R11)(CX*8), R11; \
	SHLQ  $4, R8; \
	ADDQ  R8, R10; \
	MOVQ  (R9), SI; \
	IMULQ $1000000000, SI; \
	ADDQ  8(R9), SI; \
	XORL  DX, DX; \
	MOVQ  SI, AX; \
	SUBQ  0(R11), AX; \
	CMOVQLT DX, AX; \
	IMULQ 16(R11); \
	SHRQ  $32, DX, AX; \
	ADDQ  8(R11), AX; \
	MOVQ  SI, 16(R10); \
	MOVQ  AX, 24(R10); \
	XORL  DX, DX; \
	MOVL  $1000000000, CX; \
	DIVQ  CX; \
	MOVQ  AX, (R9); \
	MOVQ  DX, 8(R9); \
	XORL  AX, AX; \
done:

// END marks the end of what is copied.
#define END \
	RET; \
	UNDEF

// reserve replaces clock_gettime at first. It maps the page, and reads the clock as usual. If another thread has mapped the page
// already, the system call fails.
TEXT reserve<>(SB), NOSPLIT|NOFRAME, $0-0
	PUSHQ DI
	PUSHQ SI
	MOVQ  memory, DI
	MOVL  $4096, SI
	MOVL  $3, DX         // PROT_READ | PROT_WRITE
	MOVL  $0x100022, R10 // MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE
	MOVQ  $-1, R8
	XORL  R9, R9
	MOVL  $mmap, AX
	SYSCALL
	POPQ  SI
	POPQ  DI
	MOVL  $clock_gettime, AX
	SYSCALL
	END

// int clock_gettime(clockid_t, struct timespec *)
TEXT gettime<>(SB), NOSPLIT|NOFRAME, $0-0
	CONVERT
	END

// int gettimeofday(struct timeval *, struct timezone *)
TEXT timeofday<>(SB), NOSPLIT|NOFRAME, $0-0
	TESTQ SI, SI
	JEQ   zoned
	MOVQ  $0, (SI)
zoned:
	XORL  AX, AX
	TESTQ DI, DI
	JEQ   none
	MOVQ  DI, SI
	XORL  DI, DI // CLOCK_REALTIME
	CONVERT
	MOVQ  8(R9), AX
	XORL  DX, DX
	MOVL  $1000, CX
	DIVQ  CX
	MOVQ  AX, 8(R9)
	XORL  AX, AX
none:
	END

// time_t time(time_t *)
TEXT seconds<>(SB), NOSPLIT|NOFRAME, $0-0
	PUSHQ DI
	PUSHQ AX // room for the nanoseconds
	PUSHQ AX // and the seconds
	MOVQ  SP, SI
	XORL  DI, DI // CLOCK_REALTIME
	CONVERT
	POPQ  AX
	POPQ  CX
	POPQ  DI
	TESTQ DI, DI
	JEQ   none
	MOVQ  AX, (DI)
none:
	END

// func functions() (reserve, gettime, timeofday, seconds uintptr)
TEXT ·functions(SB), NOSPLIT, $0-32
	LEAQ reserve<>(SB), AX
	MOVQ AX, reserve+0(FP)
	LEAQ gettime<>(SB), AX
	MOVQ AX, gettime+8(FP)
	LEAQ timeofday<>(SB), AX
	MOVQ AX, timeofday+16(FP)
	LEAQ seconds<>(SB), AX
	MOVQ AX, seconds+24(FP)
	RET
