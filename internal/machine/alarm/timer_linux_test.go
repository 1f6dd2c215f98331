//go:build !whitewater_portable

package alarm

import (
	"testing"
	"time"
)

func TestTimerWakesThePoller(t *testing.T) {
	timer := openTimer().(*timerFD)
	defer timer.close()
	if err := timer.file.SetReadDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatalf("the descriptor isn't polled: %v", err)
	}
	began := time.Now()
	timer.set(time.Millisecond)
	if _, err := timer.file.Read(make([]byte, 8)); err != nil || time.Since(began) < time.Millisecond {
		t.Errorf("got %v after %v", err, time.Since(began))
	}
}
