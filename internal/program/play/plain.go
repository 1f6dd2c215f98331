package play

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// Plain is the speaker for any store. Its requests are those of a list of requests, such as "put a 1".
type Plain struct {
	Cluster  *cluster.Cluster
	Dial     func(context.Context, history.NodeID) (cluster.Client, error)
	Supports []string // the names of the operations; nil = all
	// Unsure says that answers may depend on the member and on the cluster's life. It is set once an outcome is unknown.
	Unsure bool

	clients map[history.NodeID]cluster.Client
}

// plainKinds are the requests that a Plain speaker sends.
var plainKinds = []history.Kind{history.Get, history.Put, history.CAS, history.Delete, history.Range}

const (
	keyPrefix = "p"
	// quietTime lets a store without linearizable reads spread its writes.
	quietTime = 300 * time.Millisecond
)

func (p *Plain) supports(k history.Kind) bool {
	return slices.Contains(plainKinds, k) && (p.Supports == nil || slices.Contains(p.Supports, k.Function()))
}

func (p *Plain) parse(request string) (history.Request, error) {
	line, err := history.ParseLine("p1 n1 " + request)
	if err == nil && line.Watch == nil && p.supports(line.Request.Kind) {
		return line.Request, nil
	}
	var allowed []string
	for _, kind := range plainKinds {
		if p.supports(kind) {
			allowed = append(allowed, kind.String())
		}
	}
	return history.Request{}, fmt.Errorf("unknown request %.80q; expected one like \"put a 1\", with %s", request, strings.Join(allowed, ", "))
}

// Read implements program.Speaker.
func (p *Plain) Read(request string) (program.Traits, error) {
	r, err := p.parse(request)
	return program.Traits{Reads: r.ReadOnly()}, err
}

// Ask implements program.Speaker. A request that is refused is sent again for a while, since that may only mean that the
// member has no leader at the moment.
func (p *Plain) Ask(ctx context.Context, s program.Step) program.Answer {
	const attempts = 5
	r, _ := p.parse(s.Request) // Read has accepted it
	result := p.do(ctx, s.Node, r)
	for attempt := 1; attempt < attempts && again(r, result); attempt++ {
		if sleep.For(ctx, history.Tempo(p.Cluster.ElectionTimeout)/2) == nil {
			result = p.do(ctx, s.Node, r)
		}
	}
	if result.Outcome != history.OK {
		p.Unsure = p.Unsure || !r.ReadOnly()
		// The reason comes second, because it may vary with the timing even if the failure doesn't.
		return program.Answer{{Path: program.Error, Value: "true"}, {Path: "reason", Value: program.Remark(result.Error)}}.Loosened()
	}
	answer := answerOf(result)
	if p.Unsure || p.Cluster.StaleReads || p.Cluster.Lossy {
		return answer.Loosened()
	}
	return answer
}

func again(r history.Request, result history.Result) bool {
	return result.Outcome == history.Fail || result.Outcome == history.Unknown && r.ReadOnly()
}

// answerOf leaves out revisions, because other stores than etcd may count their elections, too.
func answerOf(r history.Result) program.Answer {
	answer := program.Answer{{Path: "ok", Value: "true"}}
	if r.Succeeded {
		answer = append(answer, program.Field{Path: "succeeded", Value: "true"})
	}
	if r.Deleted > 0 {
		answer = append(answer, program.Field{Path: "deleted", Value: strconv.FormatInt(r.Deleted, 10)})
	}
	for _, list := range []struct {
		name  string
		pairs []history.KV
	}{{"kvs", r.KVs}, {"previous", r.Prev}} {
		for i, kv := range list.pairs {
			pair := program.Answer{{Path: "key", Value: program.Quote(kv.Key)}, {Path: "value", Value: program.Quote(kv.Value)}}
			answer = append(answer, pair.Below(fmt.Sprint(list.name, ".", i))...)
		}
	}
	return answer
}

func (p *Plain) do(ctx context.Context, node history.NodeID, r history.Request) history.Result {
	ctx, cancel := context.WithTimeout(ctx, 3*history.Tempo(p.Cluster.ElectionTimeout))
	defer cancel()
	if p.clients[node] == nil {
		client, err := p.Dial(ctx, node)
		if err != nil {
			return history.Result{Outcome: history.Fail, Error: err.Error()}
		}
		if p.clients == nil {
			p.clients = map[history.NodeID]cluster.Client{}
		}
		p.clients[node] = client
	}
	return p.clients[node].Do(ctx, r)
}

// CatchUp implements program.Speaker.
func (p *Plain) CatchUp(ctx context.Context, node history.NodeID) error {
	if p.Cluster.StaleReads {
		_ = sleep.For(ctx, quietTime) // the read fails, too, once ctx has ended
	}
	if result := p.do(ctx, node, history.Request{Kind: history.Get, Key: keyPrefix}); result.Outcome != history.OK {
		return errors.New(result.Error)
	}
	return nil
}

// Prepare implements program.Speaker.
func (p *Plain) Prepare(context.Context, program.Step, history.NodeID) program.Answer { return nil }

// Close closes the connections.
func (p *Plain) Close() {
	for _, node := range p.Cluster.Nodes {
		if client := p.clients[node]; client != nil {
			client.Close()
		}
	}
}

// Source implements program.Speaker. Keys only have letters and digits, which every store takes.
func (p *Plain) Source(rng *rand.Rand, _ program.Wish) program.Source {
	keys := []string{keyPrefix + "a", keyPrefix + "aa", keyPrefix + "b", keyPrefix + "A", keyPrefix + "1", keyPrefix + strings.Repeat("k", 40)}
	keys = keys[:2+rng.IntN(len(keys)-1)]
	values := []string{"1", "2", "01", "v", "V", strings.Repeat("v", 100)}
	values = values[:2+rng.IntN(len(values)-1)]
	kinds := slices.DeleteFunc(append(slices.Clone(plainKinds), history.Put, history.Get), func(k history.Kind) bool { return !p.supports(k) })
	step := func(to history.NodeID, kind history.Kind) program.Step {
		r := history.Request{Kind: kind, Key: program.OneOf(rng, keys...)}
		if kind.SetsValue() {
			r.Value = program.OneOf(rng, values...)
		}
		if kind == history.CAS {
			r.Expect = program.OneOf(rng, values...)
		}
		if kind == history.Range {
			r.End, r.Limit = history.PrefixEnd(keyPrefix), rng.Int64N(3)
		}
		return program.Step{Node: to, Request: r.String()}
	}
	return program.Source{
		Requests: func(to history.NodeID) []program.Step { return []program.Step{step(to, program.OneOf(rng, kinds...))} },
		Writes: func(to history.NodeID) (steps []program.Step) {
			for range 30 {
				steps = append(steps, step(to, history.Put))
			}
			return steps
		},
		Lists: func(bool) (steps []program.Step) {
			for _, key := range keys {
				steps = append(steps, program.Step{Node: program.All, Request: history.Request{Kind: history.Get, Key: key}.String()})
			}
			return steps
		},
	}
}
