package traffic

import (
	"bytes"
	"reflect"
	"strings"
	"testing"
	"time"
)

func readBack(t *testing.T, r *Recorder) *Record {
	t.Helper()
	var file bytes.Buffer
	if _, err := r.WriteTo(&file); err != nil {
		t.Fatal(err)
	}
	got, err := Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	return got
}

// Messages are recorded when they leave their links, and read in the order in which they were sent.
func TestRoundTrip(t *testing.T) {
	held := Message{Sent: 1, Left: 9, From: "n1", To: "n2", Fate: Held, Bytes: 70, Type: "App", Term: 2, Index: 3, Commit: 4, Entries: 5, Reject: true}
	plain := Message{Sent: 2, Left: 2, From: "n2", To: "n3", Fate: Passed, Bytes: 10}
	r := &Recorder{Now: func() time.Duration { return 7 }}
	r.Message(&plain)
	r.Message(&held)
	r.LogSize("n1", 100)
	got := readBack(t, r)
	if !reflect.DeepEqual(got.Messages, []Message{held, plain}) || !reflect.DeepEqual(got.Logs["n1"], []LogSize{{7, 100}}) || got.Full != 0 {
		t.Errorf("got %+v", got)
	}
}

// A record that is full of heartbeats says so, and still takes a vote.
func TestLimit(t *testing.T) {
	r := new(Recorder)
	for i := range time.Duration(mostRoutine + 10) {
		r.Message(&Message{Sent: i, Fate: Passed, Type: "Heartbeat"})
	}
	r.Message(&Message{Sent: time.Hour, Fate: Passed, Type: "Vote"})
	got := readBack(t, r)
	if len(got.Messages) != mostRoutine+1 || got.Messages[mostRoutine].Type != "Vote" || got.Full != mostRoutine {
		t.Errorf("%d messages, full at %d", len(got.Messages), got.Full)
	}
}

func TestDamaged(t *testing.T) {
	for _, line := range []string{"", "log\t1\tn1", "log\tx\tn1\t5", "message\t1"} {
		if _, err := Read(strings.NewReader("full\t1\n" + line + "\n")); err == nil || !strings.Contains(err.Error(), "line 2") {
			t.Errorf("%q: %v", line, err)
		}
	}
}
