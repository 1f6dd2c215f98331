package checker

import (
	"bufio"
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// What JudgeStream takes and gives.
type (
	Source   = linearizable.Source
	Streamed = linearizable.Streamed
)

// JudgeStream judges "linearizable" in memory that does not grow with the history. If revisions are wrong, "revisions" has a result as well.
// An error is the source's, which may be read several times at once. JudgeFrom does the same for any checks, and is faster.
func JudgeStream(ctx context.Context, source Source, lim Limits) (*Streamed, error) {
	lines := &sourceLines{source: source}
	var results []Result
	s, err := history.OpenStream(ctx, lines.open, func(err error) error { return err })
	if err == nil {
		s.Outline.Meta.Interrupted = s.Outline.Meta.Cut() || lines.torn.Load()
		results, err = JudgeFrom(ctx, s, []string{"linearizable", "revisions"}, lim, nil)
	}
	switch {
	case ctx.Err() != nil:
		return &Streamed{Results: []Result{{Checker: "linearizable", Why: verdict.Stopped(ctx)}}, History: &history.History{}}, nil
	case err != nil:
		return nil, err
	}
	kept := *s.Outline
	kept.Meta.LoadEnd, kept.Watches, kept.Evidence = kept.End(), nil, nil
	results = slices.DeleteFunc(results, func(r Result) bool { return r.Checker == "revisions" && r.Verdict != Fail })
	return &Streamed{Results: results, History: &kept, Ops: s.Ops}, nil
}

// sourceLines turns the records of a source into a journal's lines.
type sourceLines struct {
	source Source
	torn   atomic.Bool
}

func (s *sourceLines) open(offset int64) (io.ReadCloser, error) {
	r, w := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		w.CloseWithError(s.write(w))
	}()
	lines := &pipedLines{r, done}
	if _, err := io.CopyN(io.Discard, r, offset); err != nil {
		return nil, errors.Join(err, lines.Close())
	}
	return lines, nil
}

func (s *sourceLines) write(to io.Writer) error {
	w := bufio.NewWriterSize(to, 1<<16)
	torn, err := s.source(func(r history.Record) error {
		_, err := w.Write(history.AppendRecord(w.AvailableBuffer(), r))
		return err
	})
	if torn {
		s.torn.Store(true)
	}
	if err != nil {
		return err
	}
	return w.Flush()
}

// pipedLines waits for its writer when it is closed.
type pipedLines struct {
	*io.PipeReader
	done <-chan struct{}
}

func (p *pipedLines) Close() error {
	defer func() { <-p.done }()
	return p.PipeReader.Close()
}
