package member

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"testing"
)

func TestReadBackup(t *testing.T) {
	withChecksum := func(data []byte) []byte {
		sum := sha256.Sum256(data)
		return slices.Concat(data, sum[:])
	}
	data := database(t, 300)
	want, err := readDatabase(bytes.NewReader(data), false)
	if got := ReadBackup(withChecksum(data)); err != nil || got.Damage != "" || got.Revision != want.Revision || got.Revision == 0 {
		t.Errorf("got %+v, want revision %d: %v", got, want.Revision, err)
	}
	for name, snapshot := range map[string][]byte{"empty": nil, "missing its checksum": data, "cut off": withChecksum(data[:8<<10])} {
		if ReadBackup(snapshot).Damage == "" {
			t.Errorf("a snapshot that is %s counts as whole", name)
		}
	}
}
