package harness

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/store"
)

// logs are the files into which a run's parts speak; nothing of it reaches the terminal.
type logs struct {
	own     *slog.Logger
	clients io.Writer
	written func(writelog.Op) // what members do to their files; nil = not recorded
	files   []io.Closer
}

func openLogs(run *store.Run, members bool) (*logs, error) {
	l := &logs{}
	for _, name := range []string{logFile, clientLogFile} {
		file, err := os.OpenFile(run.File(name), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("open a log: %w", err), l.close())
		}
		l.files = append(l.files, file)
		switch name {
		case logFile:
			l.own = slog.New(slog.NewJSONHandler(file, &slog.HandlerOptions{Level: slog.LevelDebug}))
		case clientLogFile:
			l.clients = file
		}
	}
	if members {
		file, err := run.Pack(fileLogFile)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("open a log: %w", err), l.close())
		}
		log := writelog.NewWriter(file)
		l.files, l.written = append(l.files, log, file), log.Add
	}
	return l, nil
}

func (l *logs) close() error {
	var errs []error
	for _, file := range l.files {
		errs = append(errs, file.Close())
	}
	return errors.Join(errs...)
}

// accountForLogs records a gap if members or client programs wrote so much that a part of it was left out. That part was searched for
// crashes first. If that failed, the member's evidence says so.
func accountForLogs(run *store.Run, rec *history.Recorder) {
	var names []string
	for _, pattern := range []string{"nodes/*/*.log", clientsFolder + "/*.log"} {
		found, _ := fs.Glob(os.DirFS(run.Path()), pattern) // the pattern is right
		names = append(names, slices.DeleteFunc(found, func(name string) bool { return !procs.Shortened(run.File(name)) })...)
	}
	if len(names) > 0 {
		rec.AddCoverage(history.Coverage{Check: "crashes", Name: "whole-logs", Needed: len(names), Optional: true,
			Gap: "logs grew too large, so only their beginnings, ends, and crash reports are kept: " + verdict.ClipLine(strings.Join(names, ", "), 200)})
	}
}
