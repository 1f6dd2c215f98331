package described

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// All allocations are counted, garbage included, so the bound doesn't depend on when the collector runs.
func TestLargeResponsesTakeBoundedMemory(t *testing.T) {
	const size, maxRatio = 2 << 20, 20
	fill := func(item string) string { return strings.Repeat(item, size/len(item)) }
	ok := func(body string) string {
		return fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	}
	write, read := history.Request{Kind: history.Put, Key: "k", Value: "v.1"}, history.Request{Key: "k"}
	for _, c := range []struct {
		name, protocol string
		request        history.Request
		response       string
	}{
		{"JSON list", HTTP, write, ok("[" + fill("1,") + "1]")},
		{"JSON nesting", HTTP, write, ok(strings.Repeat(`{"`+strings.Repeat("a", size/64)+`":`, 64) + "1" + strings.Repeat("}", 64))},
		{"words", HTTP, write, ok(fill("a "))},
		{"text list", HTTP, history.Request{Key: ListPrefix + "k"}, ok(fill("1 "))},
		{"status lines", HTTP, Ask(Status, nil), ok(fill("a:b=1,c\n"))},
		{"Redis list", Redis, write, fmt.Sprintf("*%d\r\n%s", size/4, fill(":1\r\n"))},
		{"Redis escapes", Redis, write, fmt.Sprintf("*1\r\n$%d\r\n%s\r\n", size, fill("\x00"))},
		{"Maelstrom list", Maelstrom, read, `{"body": {"type": "read_ok", "in_reply_to": 1, "value": [` + fill("1,") + "1]}}"},
	} {
		all := &Clients{API: &API{Protocol: c.protocol, Calls: map[string]*Call{}}}
		if c.protocol == HTTP {
			all.API.Calls[callFor(t.Context(), &c.request)] = &Call{Send: "GET /"}
		}
		all.API.Complete()
		opened, err := all.Open("n1", cluster.Way{}, "")
		if err != nil {
			t.Fatal(err)
		}
		transports := opened.(*client).transports
		transports[c.protocol] = &scripted{speak: transports[c.protocol].(*connections).speak, sends: c.response}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		opened.Do(Traced(t.Context(), new(Trace)), c.request)
		runtime.ReadMemStats(&after)
		ratio := (after.TotalAlloc - before.TotalAlloc) / size
		t.Logf("%s: %d times its size", c.name, ratio)
		if ratio > maxRatio {
			t.Errorf("%s: allocated more than %d times its size", c.name, maxRatio)
		}
	}
}

func TestPunctuationInStringsIsNotAnItem(t *testing.T) {
	if tooManyItems(`["\"` + strings.Repeat(",", 2*maxItems) + `"]`) {
		t.Error("one string counts as too many items")
	}
}
