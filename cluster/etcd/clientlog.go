package etcd

import (
	"cmp"
	"io"
	"sync"

	"google.golang.org/grpc/grpclog"
)

// clientLog forwards gRPC's log. gRPC has one log per process, which must be set before its first use and otherwise
// goes to the terminal. So it is set once, and the writer of the newest cluster gets all of it.
type clientLog struct {
	mu sync.Mutex
	w  io.Writer
}

var theClientLog = clientLog{w: io.Discard}

func (l *clientLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.w.Write(p)
}

// Errors go to the writer for warnings too.
var installClientLog = sync.OnceFunc(func() {
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, &theClientLog, io.Discard))
})

func logClients(w io.Writer) {
	theClientLog.mu.Lock()
	theClientLog.w = cmp.Or(w, io.Discard)
	theClientLog.mu.Unlock()
	installClientLog()
}
