package checker

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/history"
)

// mayTakeClientAtItsWord reports whether a long history of a client program may not have to be read into memory. Only the members' logs, or
// responses that the program gave by itself, can show that the store was asked something else than the history says.
func (j *judging) mayTakeClientAtItsWord() bool {
	h := j.stream.Outline
	hasLogs := !j.lim.NoEvidence && slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return len(e.Logs()) > 0 })
	return h.Meta.HasClientProgram() && !j.stream.InMemory() && !hasLogs
}

// runAsRecorded runs the checks on such a history as a stream. It returns false if the program turns out to have responded by itself.
func (j *judging) runAsRecorded(ctx context.Context, results []Result, also func(*history.Piece)) (done bool, err error) {
	var ofClient, others []int
	for i, c := range j.checkers {
		if c.Name == client.Name {
			ofClient = append(ofClient, i)
		} else {
			others = append(others, i)
		}
	}
	unasked := false
	j.seen, err = j.judge(ctx, j.stream, others, results, func(p *history.Piece) {
		unasked = unasked || slices.ContainsFunc(p.Ops, func(op *history.Op) bool { return op.Result.Unasked })
		if also != nil {
			also(p)
		}
	})
	switch {
	case err != nil, j.rejectMalformed(results):
		return true, err
	case unasked:
		return false, nil
	case len(ofClient) > 0 && !j.tracedAllValues(results):
		_, err = j.judge(ctx, j.stream, ofClient, results, nil)
		return true, err
	}
	for _, i := range ofClient {
		c := j.checkers[i]
		c.Check = client.CheckProtocol(j.stream.Ops)
		results[i] = judge(ctx, c, j.stream.Outline, j.lim)
	}
	return true, nil
}

// tracedAllValues reports whether the results show that every value in a response had been written, by a write that wasn't reported as
// failed. The check of the client has nothing to find among the operations then.
func (j *judging) tracedAllValues(results []Result) bool {
	clean := func(name string) bool {
		return slices.ContainsFunc(results, func(r Result) bool { return r.Checker == name && (r.Verdict == Pass || r.Verdict == Skipped) })
	}
	return clean("linearizable") && clean("serializable") && len(j.stream.Outline.Watches) == 0
}
