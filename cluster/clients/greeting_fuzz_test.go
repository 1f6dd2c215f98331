package clients

import (
	"bufio"
	"bytes"
	"os"
	"testing"
)

// Any first line of a client program is refused in a short sentence, or is an offer in this version of the protocol.
func FuzzGreeting(f *testing.F) {
	for _, seed := range []string{"", "\n", "null", "Traceback:\n", `{"type":"ready","version":1,"supports":["read","write"]}`, `{"type":"ready","version":2}`} {
		f.Add([]byte(seed))
	}
	out, in, err := os.Pipe() // only for its deadlines
	if err != nil {
		f.Fatal(err)
	}
	defer out.Close()
	defer in.Close()
	f.Fuzz(func(t *testing.T, data []byte) {
		c := &process{out: out, lines: bufio.NewScanner(bytes.NewReader(data))}
		switch err := c.greet(t.Context(), nil); {
		case err != nil && len(err.Error()) > 1000:
			t.Errorf("an error of %d bytes", len(err.Error()))
		case err == nil && (c.offer.Type != "ready" || c.offer.Version != version):
			t.Errorf("accepted: %+v", c.offer)
		}
	})
}
