package links_test

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

func recorder() *traffic.Recorder {
	began := time.Now()
	return &traffic.Recorder{Now: func() time.Duration { return time.Since(began) }}
}

// recorded closes the fabric, and compares its record.
func recorded(t *testing.T, f *links.Fabric, want ...string) {
	t.Helper()
	must(t, f.Close())
	var file bytes.Buffer
	_, err := f.Recorder.WriteTo(&file)
	must(t, err)
	record, err := traffic.Read(&file)
	must(t, err)
	var got []string
	for _, m := range record.Messages {
		if m.Type == "" {
			m.Type = fmt.Sprint(m.Bytes, " bytes")
		}
		got = append(got, fmt.Sprintf("%s>%s %s %s", m.From, m.To, m.Type, m.Fate))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Of a known protocol, the record has the messages, and not what stands between them.
func TestTrafficOfMessages(t *testing.T) {
	c := converse(t, func(_ *links.Fabric, m *history.Message, _ int64) bool { return m.Type == "b" })
	c.say("a", "", "b", "c")
	c.hears("a", "", "after a gap: c")
	recorded(t, c.fabric, "n2>n1 a passed", "n2>n1 b lost", "n2>n1 c passed")
}

// Of other protocols, it has transfers. What waits at a cut link is held if the link is mended, and otherwise lost. Clients aren't recorded.
func TestTrafficOfBytes(t *testing.T) {
	f := fabric(t)
	f.Recorder = recorder()
	a, b := joined(t, f, "n1", "n2")
	client, server := joined(t, f, history.Clients, "n2")
	receive := func(from io.Reader, bytes int) {
		_, err := io.ReadFull(from, make([]byte, bytes))
		must(t, err)
	}
	hold := func(text string) {
		must(t, f.Cut("n1", "n2"))
		send(t, a, text)
		for deadline := time.Now().Add(patience); f.Traffic("n1", "n2").Held < int64(len(text)) && time.Now().Before(deadline); {
			time.Sleep(time.Millisecond)
		}
	}
	send(t, client, "request")
	receive(server, 7)
	send(t, b, "1")
	receive(a, 1)
	hold("22")
	must(t, f.Mend("n1", "n2"))
	receive(b, 2)
	hold("333")
	f.Datagram("n1", "n2", make([]byte, 4))
	f.Datagram("n2", "n1", make([]byte, 5))
	recorded(t, f, "n2>n1 1 bytes passed", "n1>n2 2 bytes held", "n1>n2 3 bytes lost", "n1>n2 4 bytes lost", "n2>n1 5 bytes passed")
}
