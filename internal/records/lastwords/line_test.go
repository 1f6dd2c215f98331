package lastwords

import "testing"

func TestPlainAndAlarming(t *testing.T) {
	for _, c := range []struct {
		line, plain string
		alarming    bool
	}{
		{`{"level":"info","ts":"2000-01-01T00:00:00.022Z","caller":"a/b.go:81","msg":"saved snapshot","index":7,"key":"a\"b","none":""}`, `saved snapshot index=7 key=a"b`, false},
		{`{"level":"warn","ts":"2000-01-01T00:00:00.022Z","msg":"slow","error":"too late"}`, "slow: too late", true},
		{`{"level":"error","ts":"2000-01-01T00:00:00.022Z","msg":"broken"}`, "broken", true},
		{"raft2000/01/01 00:00:01 INFO: 1 became leader at term 2", "1 became leader at term 2", false},
		{"2000-01-01 00:00:01.000000 W | wal: sync took long", "wal: sync took long", true},
		{"panic: boom", "panic: boom", true},
		{"anything else", "anything else", false},
	} {
		if plain, alarming := Plain(c.line), Alarming(c.line); plain != c.plain || alarming != c.alarming {
			t.Errorf("%s: got %q and %v, want %q and %v", c.line, plain, alarming, c.plain, c.alarming)
		}
	}
}
