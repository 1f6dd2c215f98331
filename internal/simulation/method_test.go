package simulation

import (
	"os"
	"testing"
)

// Users commit baselines of counted work, and a comparison warns if its sides were counted by different methods. So only change the overlay
// or package counting if the counts have to change. Then update this checksum, and tell users in the changelog to renew their baselines.
func TestWorkBaselinesStayValid(t *testing.T) {
	const released = "aff215c9185d77bc67ab" // since 0.7.0
	method, err := (&Simulator{Source: os.DirFS("../..")}).method()
	if err != nil || method != released {
		t.Errorf("the method of counting is %s, want %s (%v)", method, released, err)
	}
}
