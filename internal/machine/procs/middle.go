package procs

import (
	"bufio"
	"bytes"
	"io"
	"math"

	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

const (
	// maxReportBytes limits the crash reports that are kept of a log's middle.
	maxReportBytes = keptBytes / 2
	// searchedLineBytes is the length at which the search splits a line.
	searchedLineBytes = 64 << 10
	// reportLineBytes limits each line that is kept.
	reportLineBytes = 2000
)

// crashReports returns the lines from a part of a log that the check for crashes needs: each one that begins a report, the one before it for
// its timestamp, and those that may have its stack. Lines that reach into the part count. If any can't be kept, LostOutput stands for them.
func crashReports(log io.ReaderAt, from, to int64) (kept []byte) {
	at := max(0, from-searchedLineBytes)
	lines := bufio.NewReaderSize(io.NewSectionReader(log, at, math.MaxInt64-at), searchedLineBytes)
	var previous []byte // unless it was kept
	for following := 0; at < to; {
		line, err := lines.ReadSlice('\n')
		if err != nil && err != bufio.ErrBufferFull && len(line) == 0 || len(kept) > maxReportBytes {
			return append(kept, LostOutput+"\n"...)
		}
		if at += int64(len(line)); at <= from {
			continue
		}
		line = bytes.TrimRight(line, "\r\n")
		if following == 0 && previous != nil && bytes.Equal(line, previous) { // a flood often repeats itself
			continue
		}
		if text := string(line); text == LostOutput || lastwords.Class(text) != "" {
			kept, following = appendLine(kept, previous), 1+lastwords.ReportLines
		}
		if following == 0 {
			previous = append(previous[:0], line...)
			continue
		}
		kept, previous = appendLine(kept, line), nil
		following--
	}
	return kept
}

func appendLine(text, line []byte) []byte {
	if len(line) == 0 {
		return text
	}
	return append(append(text, line[:min(len(line), reportLineBytes)]...), '\n')
}
