package exchange

import (
	"errors"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// If the last line was dropped, its stale read would count as one without a response.
func TestALogWithALineInUTF16IsRejected(t *testing.T) {
	last := strings.Join(strings.Split("0\t:ok\t:read\t2\n", ""), "\x00") + "\x00"
	log := "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n0\t:invoke\t:read\tnil\n" + last
	if _, _, err := readText([]byte(log), Dropped); !errors.Is(err, plaintext.ErrEncoding) {
		t.Errorf("got %v", err)
	}
}
