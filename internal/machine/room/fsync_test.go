package room

import (
	"os"
	"testing"
)

func TestTimeSyncs(t *testing.T) {
	dir := t.TempDir()
	if took, err := TimeSyncs(dir); err != nil || len(took) != 20 {
		t.Errorf("got %d times and the error %v, want 20 times", len(took), err)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%s is left", left[0].Name())
	}
	if _, err := TimeSyncs("/does/not/exist"); err == nil {
		t.Error("no error for a missing folder")
	}
}
