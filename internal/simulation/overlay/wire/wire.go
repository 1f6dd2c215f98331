// Package wire defines what a simulated process and its conductor tell each other.
//
// Both sides compile this very package, because package overlay adds it to the standard library. So it can only import unsafe.
package wire

import "unsafe"

// The file descriptors that a simulated process starts with.
const (
	In   = 0 // has a Start, and then a Turn for each Report
	Root = 3 // the folder that the process sees as "/"
	Out  = 4 // takes Reports
	// Counters is the file to which a guest adds its coverage counters when it ends.
	Counters = 5
	// Trace is the file to which a guest appends its Notes.
	Trace = 6
)

// RootPath is where the kernel finds Root.
const RootPath = "/proc/self/fd/3"

// The numbers of system calls for the conductor.
const (
	// SettleCall returns when no other goroutine can run without time passing.
	SettleCall = 10_000 + iota
	// HaltCall writes a buffer to standard output, and returns when standard input ends. It leaves no mark on the process.
	HaltCall
)

// Epoch is when every simulation begins, in seconds since 1970: 1 January 2000. It is also the time of files that no guest has changed.
const Epoch = 946_684_800

// Magic begins a Start.
const Magic = 0x336d69732d7777

// Start is the first thing that a process reads. Times are nanoseconds.
type Start struct {
	Magic uint64
	Seed  uint64 // for everything random in the process
	Now   int64  // since 1970
	// Guest says that a conductor runs the process in turns. Otherwise it is the conductor: it owns the clock and the network.
	Guest bool
	// Streams says that standard input and output are the connection StreamsID.
	Streams bool
	// Disk says that the conductor carries out changes of files.
	Disk bool
	// Describe says that the program only lists the functions that have coverage counters.
	Describe bool
	// BusyLoops says that the process reports such a loop in its log.
	BusyLoops bool
	// Inventories says that the conductor may ask for inventories.
	Inventories bool
	// Trace says that a guest writes Notes.
	Trace     bool
	FirstPort int64 // of those that the conductor chooses for itself

	PID  int64
	IP   IP       // of its host
	Host [64]byte // the name of its host, and zeros

	Timing
}

// Turn lets a guest run until its monotonic clock reaches End. Frames follow it.
type Turn struct {
	Now, End    int64
	DateOffset  int64 // the date minus the monotonic clock
	Lag         int64 // the conductor's clock minus the monotonic clock
	BrokenReads bool  // the conductor carries out reads of files, too
	// Look says that this is no turn: the guest only notes its goroutines. After AtKill, it saves its counters and dies.
	Look       Occasion
	FrameBytes int64
}

// Report is what a guest did in its turn. Frames follow it.
type Report struct {
	Next int64 // when it has something to do again; 0 = only when something arrives
	More bool  // the turn isn't over
	// Waits says that the guest stands still until the conductor has tried the Write in its last frame. The reply is one Frame without data:
	// the Answer, or the zero value if the Answer comes in a later turn. So a write takes no simulated time unless a fault holds it back.
	Waits      bool
	FrameBytes int64
}

// Frame is one message about a connection or a file. Its data follows it.
type Frame struct {
	Kind      Kind
	DataBytes uint32
	ID        int64 // of the socket or request: positive if the guest chose it, negative if the conductor did
	A, B, C   int64
}

// Kind says what a frame means, and what its fields are.
type Kind uint32

// Frames about sockets. An address is an Addr, or for a Unix socket, 0 with its name as the data.
const (
	Bind      Kind = iota + 1 // A: the socket; B: address; C: 1 for UDP; it gets an Answer with the port
	Listen                    // on the address that was bound
	Incoming                  // A: the listener; B: the other side's address; C: this side's
	Connect                   // A: address; B: this side's
	Connected                 // A: 0, or the error number
	Data
	Ack      // A: bytes that were read
	End      // no more data follows
	Close    // End, and no more is read
	Reset    // A: for a stream, the error number; 0 = ECONNRESET
	Datagram // A: the other side's address; from a guest, B: its own
	Patience // from the conductor, a question; from a guest, the data is a TCPPatience
)

// TCPPatience has the options of a socket that decide when TCP gives up. Times are nanoseconds.
type TCPPatience struct {
	Idle, Interval, Probes int64 // of keep-alive; zeros = it is off
	UserTimeout            int64 // 0 = there is none
}

// Frames about processes.
const (
	Lives       Kind = iota + 50 // A: a PID; the Answer says whether such a process runs on the same host
	Unsimulated                  // the data names a call that ends the simulation
	Retime                       // A: a new seed; the data is a new Timing
	// Inventory asks what a guest holds; A: 1 = its memory, too. The guest sends a frame with the same kind and ID. Its data has items, whose
	// fields are separated by zero bytes: what it is, an ID, an amount, a name, and then the calls of a stack, as "function:line".
	Inventory
	Signal  // A: a signal that the conductor has just sent to the process, for a guest that has to pass it on
	Refused // the data names a call that has failed because it isn't simulated; it gets no answer
)

// What an item of an Inventory is, and how it ends.
const (
	HeldGoroutine, HeldSocket, HeldFile = "g", "s", "f"
	HeldMemory                          = "m" // the amount is in bytes
	SetTimer                            = "t" // the amount is the longest time that the stack has asked for
	EndOfItem                           = "\x00\n"
)

// Frames about files. Each request gets an Answer. Data is a path, or two with a zero byte between them, unless it is content.
const (
	Open      Kind = iota + 100 // A: flags; B: mode; the result is a handle
	Release                     // A: handle; it gets no answer
	Read                        // A: handle; B: offset; C: length
	Write                       // A: handle; B: offset, or -1 for the end; the result is the offset after it, and C the bytes written
	Resize                      // A: handle; B: size
	Allocate                    // A: handle; B: offset; C: length; the data is one byte with the mode
	Map                         // A: handle of a file that the guest can change through memory from now on
	BeginSync                   // A: handle, or 0 for all files; B: offset; C: length, or 0 for all of the file; it gets no answer
	Sync                        // A: the ID of its BeginSync; B: 1 for fdatasync
	Mkdir                       // B: mode
	Unlink
	Rmdir
	Rename
	Link
	Answer // A: 0, the error number, or Elsewhere; B: the result
)

// Elsewhere answers a request about a path that isn't on the guest's own disk.
const Elsewhere = -1

// StreamsID is the connection for standard input and output.
const StreamsID = -1

const (
	// WindowBytes is how much a connection takes before the other side has read it.
	WindowBytes = 1 << 20
	// AckBytes is how much is read before an Ack is sent.
	AckBytes = WindowBytes / 4
)

// Bytes returns the memory of a value. Both sides run on the same machine, so that is its form on the wire.
func Bytes[T Start | Timing | Turn | Report | Frame | Note | TCPPatience](value *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(value)), unsafe.Sizeof(*value))
}

// Append appends a frame and its data.
func Append(frames []byte, f Frame, data []byte) []byte {
	f.DataBytes = uint32(len(data))
	return append(append(frames, Bytes(&f)...), data...)
}

// Next splits off the first frame.
func Next(frames []byte) (f Frame, data, rest []byte) {
	rest = frames[copy(Bytes(&f), frames):]
	return f, rest[:f.DataBytes], rest[f.DataBytes:]
}
