package described

import (
	"context"
	"io"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// brokenTransport fails every exchange after calling itself.
type brokenTransport func()

func (b brokenTransport) Exchange(context.Context, Request) (Answer, error) {
	b()
	return Answer{}, io.EOF
}

func (brokenTransport) Close() error { return nil }

// A request has only definitely failed if the link's counters prove that it never reached the member.
func TestRefusedConnectionsBehindALink(t *testing.T) {
	type counters struct{ sent, refused, open int64 }
	for _, c := range []struct {
		after     counters
		cancelled bool
		want      history.Outcome
	}{
		{counters{refused: 1}, false, history.Fail},
		{counters{refused: 1}, true, history.Unknown},
		{counters{refused: 1, open: 1}, false, history.Unknown},
		{counters{refused: 1, sent: 1}, false, history.Unknown},
		{counters{}, false, history.Unknown},
	} {
		var link counters
		sender := &client{Clients: &Clients{API: &API{}}, way: cluster.Way{
			Traffic: func() (int64, int64) { return link.sent, 0 },
			Refused: func() (int64, int64) { return link.refused, link.open },
		}}
		ctx, cancel := context.WithCancel(t.Context())
		if c.cancelled {
			cancel()
		}
		_, err := sender.roundTrip(ctx, brokenTransport(func() { link = c.after }), Request{})
		if got := sender.failure(ctx, err); got.Outcome != c.want || (got.Error == history.Cancelled) != c.cancelled {
			t.Errorf("%+v: got %+v", c, got)
		}
		cancel()
	}
}

func TestRequestsThatATemplateCannotCarry(t *testing.T) {
	for _, r := range []history.Request{
		{Kind: history.Put}, {Kind: history.Put, Value: "v\n"}, {Kind: history.Put, Value: "\xff"},
		{End: "z"}, {Revision: 1}, {Lease: 1}, {KeysOnly: true}, {CountOnly: true}, {Key: "\xff"}, {Expect: "\xff"},
	} {
		if plain(&r) {
			t.Errorf("%#v would be sent", r)
		}
	}
}
