package valuetrace

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// ticking returns a tracer that expects some values. Its clock advances whenever it is read.
func ticking(values ...string) *Tracer {
	var now time.Duration
	t := New(func() time.Duration { now++; return now })
	for _, value := range values {
		t.Expect(value)
	}
	return t
}

// received returns the names of the values that n2 has received.
func received(t *Tracer) (names []string) {
	for name, byNode := range t.trace.Values {
		if seen := byNode["n2"]; seen != nil && seen.Received > 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func TestNames(t *testing.T) {
	for value, want := range map[string]string{
		"59f3.12.7": "59f3.12.7", "59f3.12.7-xxxx": "59f3.12.7", "once.3": "once.3", "59f3-register.0.1-a.b": "59f3-register.0.1",
		"": "", "17": "", "v1.2": "", "example.com": "", "once." + strings.Repeat("1", maxName): "",
	} {
		if got := Name(value); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}

// A value is found in each encoding and at each offset, wherever a full buffer splits it. The one whose name it begins with is not.
func TestValuesAreFoundAcrossChunks(t *testing.T) {
	for name, encode := range map[string]func([]byte) string{
		"plain": func(b []byte) string { return string(b) }, "base64": base64.StdEncoding.EncodeToString,
		"base64 for URLs": base64.RawURLEncoding.EncodeToString, "hexadecimal": hex.EncodeToString,
	} {
		for _, around := range [][2]string{{"", ""}, {"\xff", "\xfe"}, {"ab", "-xxxx"}} {
			message := `"` + encode([]byte(around[0]+"59f3.1.42"+around[1])) + `"` + strings.Repeat(" ", splitChunk)
			for split := range 40 {
				tracer := ticking("59f3.1.4", "59f3.1.42", "59f3.2.42")
				deliver := tracer.Link("n1", "n2")
				deliver([]byte(strings.Repeat(" ", splitChunk) + message[:split]))
				deliver([]byte(message[split:]))
				if got := received(tracer); !slices.Equal(got, []string{"59f3.1.42"}) || !tracer.trace.Messages.Readable {
					t.Fatalf("%s, around %q, split at %d: got %q", name, around, split, got)
				}
			}
		}
	}
}

func TestAByteThatLooksLikeADigitMayFollowAValue(t *testing.T) {
	tracer := ticking("59f3.1.4")
	tracer.Datagram("n1", "n2", []byte("\x0859f3.1.4\x32\x05"))
	if got := received(tracer); !slices.Equal(got, []string{"59f3.1.4"}) {
		t.Errorf("got %q", got)
	}
}

func TestCompressedValuesAreNotReadable(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, strings.Repeat("59f3.1.4-xxxx ", 100))
	w.Close()
	tracer := ticking("59f3.1.4")
	tracer.Datagram("n1", "n2", packed.Bytes())
	tracer.Datagram(history.Clients, "n2", []byte("59f3.1.4"))
	if got := tracer.trace.Messages; !got.Observed || got.Readable || len(received(tracer)) > 0 {
		t.Errorf("got %+v and %q", got, received(tracer))
	}
}

func TestOnlyASyncOfItsFileMakesAValueSynced(t *testing.T) {
	write := writelog.Op{Node: "n1", Kind: writelog.Write, Path: "log.tmp", Data: []byte("once.1\n")}
	sync := func(node history.NodeID, path string) writelog.Op {
		return writelog.Op{Node: node, Kind: writelog.Sync, Path: path}
	}
	for name, c := range map[string]struct {
		then      []writelog.Op
		powerLoss bool
		want      bool
	}{
		"its file":           {then: []writelog.Op{sync("n1", "log.tmp")}, want: true},
		"its renamed file":   {then: []writelog.Op{{Node: "n1", Kind: writelog.Rename, Path: "log.tmp", To: "log"}, sync("n1", "log")}, want: true},
		"another file":       {then: []writelog.Op{sync("n1", "vote")}},
		"another member":     {then: []writelog.Op{sync("n2", "log.tmp")}},
		"after a truncation": {then: []writelog.Op{{Node: "n1", Kind: writelog.Truncate, Path: "log.tmp"}, sync("n1", "log.tmp")}},
		"after a power loss": {then: []writelog.Op{sync("n1", "log.tmp")}, powerLoss: true},
	} {
		tracer := ticking("once.1")
		tracer.FileOp(write)
		if c.powerLoss {
			tracer.PowerLoss("n1", "log.tmp")
		}
		for _, op := range c.then {
			tracer.FileOp(op)
		}
		if seen := tracer.trace.Values["once.1"]["n1"]; seen.Written == 0 || (seen.Synced > 0) != c.want {
			t.Errorf("%s: got %+v", name, seen)
		}
	}
}

func TestATracerStopsAtItsLimit(t *testing.T) {
	tracer := ticking()
	for i := range maxValues + 10 {
		tracer.Expect(fmt.Sprint("once.", i))
	}
	tracer.Datagram("n1", "n2", []byte("once.7"))
	if len(tracer.trace.Values) != maxValues || tracer.trace.Until == 0 || len(received(tracer)) > 0 {
		t.Errorf("it has %d values, and stopped at %v", len(tracer.trace.Values), tracer.trace.Until)
	}
}
