package main

import (
	"io"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
)

// watchedOutput is the standard output. It makes a failed write, as on a full disk, an error of the environment, and keeps that for commands
// which print without looking at errors.
type watchedOutput struct {
	to     io.Writer
	failed atomic.Pointer[error]
}

// watchOutput returns a writer in place of w, and a function that returns its first error. A terminal is returned as it is, so that it is
// still recognized as one.
func watchOutput(w io.Writer) (watched io.Writer, firstError func() error) {
	out := &watchedOutput{to: w}
	if terminal.Detect(w, "never", func(string) string { return "" }).TTY {
		return w, out.firstError
	}
	return out, out.firstError
}

func (w *watchedOutput) Write(p []byte) (int, error) {
	n, err := w.to.Write(p)
	if err != nil {
		err = environment(err)
		w.failed.CompareAndSwap(nil, &err)
	}
	return n, err
}

func (w *watchedOutput) firstError() error {
	if err := w.failed.Load(); err != nil {
		return *err
	}
	return nil
}
