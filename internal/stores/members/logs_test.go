package members

import (
	"slices"
	"strings"
	"testing"
)

func TestSummariseStacks(t *testing.T) {
	const log = `example.com/store.before(0x1)
SIGQUIT: quit
goroutine 0 gp=0x2a0 m=0 mp=0x2b0 [idle]:
runtime.futex(0x2b1, 0x80)
	/go/src/runtime/sys_linux_amd64.s:557 +0x21
goroutine 1 gp=0xc000002380 m=nil [chan receive, 2 minutes]:
runtime.gopark(0x0?, 0x0?)
main.main()
	/src/main.go:12 +0x1d
goroutine 7 [sync.Mutex.Lock]:
internal/sync.(*Mutex).lockSlow(0xc0000a2008)
example.com/store/v3/mvcc.(*store).Compact(0xc0000a2000, {0x1, 0x2})
example.com/store/v3/server.(*Server).apply.func1(...)
created by example.com/store/v3/server.New in goroutine 1
goroutine 8 [sync.Mutex.Lock, 1 minutes]:
example.com/store/v3/mvcc.(*store).Compact(0xc0000a2000, {0x3, 0x4})
example.com/store/v3/server.(*Server).apply.func1(...)
goroutine 9 [IO wait]:
net/http.(*conn).serve(0xc000126000)
rax    0xca`
	want := []string{"2 × sync.Mutex.Lock in mvcc.(*store).Compact < server.(*Server).apply.func1", "1 × chan receive in main.main"}
	if got := summariseStacks(strings.Split(log, "\n")); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if got := summariseStacks([]string{"a server in another language"}); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}
