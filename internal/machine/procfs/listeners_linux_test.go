//go:build !whitewater_portable

package procfs

import (
	"net"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// sock_diag and the tables in /proc show the same listeners, and no connected socket.
func TestSockDiagAgreesWithProc(t *testing.T) {
	for _, address := range []string{"127.0.0.1:0", "[::1]:0"} {
		t.Run(address, func(t *testing.T) {
			listener, err := net.Listen("tcp", address)
			tier.Needs(t, "the address "+address, err)
			defer listener.Close()
			conn, err := net.Dial("tcp", listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			all, err := askForListeners()
			tier.Needs(t, "a kernel with sock_diag", err)
			port := listener.Addr().(*net.TCPAddr).Port
			got := slices.DeleteFunc(all, func(s socket) bool { return s.port != port })
			if want := socketsIn("/proc/net/tcp", listening, []int{port}); len(want) == 0 || !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		})
	}
}
