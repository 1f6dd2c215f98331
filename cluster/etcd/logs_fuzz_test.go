package etcd

import "testing"

// The evidence from a member's log is small, whatever the log contains.
func FuzzLog(f *testing.F) {
	f.Add([]byte(`{"level":"info","ts":"2026-11-22T06:15:00.000Z","msg":"1 became leader at term 2"}` + "\npanic: boom\n"))
	f.Add([]byte("2026-11-22 06:15:00.000000 I | raft: 1 became leader at term 99999999999999999999\nfatal error: x\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		e := logged(t, string(data))
		if len(e.Crashes) > 200 {
			t.Errorf("%d crash lines", len(e.Crashes))
		}
		for _, c := range e.Crashes {
			if len(c.Line) > 2000 {
				t.Errorf("a line of %d bytes", len(c.Line))
			}
		}
	})
}
