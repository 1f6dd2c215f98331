package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// The lines of Jepsen's log, of Maelstrom's console and of history.txt: the process, the type, the function, the value,
// and perhaps the error, with white space between them. In a log they follow the name of the logger, and some versions
// put a number in brackets between.
var (
	loggedLine = regexp.MustCompile(`^.*jepsen\.util(?::| -)?\s+(?:\[\s*\d+\s*\]\s*)?([^\s{\[(]\S*)\s+:(invoke|ok|fail|info)\s+:(\S+)(?:\s+(.*))?$`)
	plainLine  = regexp.MustCompile(`^([^\s{\[(]\S*)\s+:(invoke|ok|fail|info)\s+:(\S+)(?:\s+(.*))?$`)
)

// datedLog is how a log begins whose lines have their time or level in brackets, which EDN would take for a vector.
var datedLog = regexp.MustCompile(`^\s*\[(\d\d+[-:/]\d|[A-Z]{4,5}\b)`)

// colors are the sequences by which terminals color text and clear lines.
var colors = regexp.MustCompile(`\x1b(\[[0-9;]*[mK]|\(B)`)

func colorless(text []byte) []byte {
	if bytes.IndexByte(text, 0x1b) < 0 {
		return text
	}
	return colors.ReplaceAll(text, nil)
}

// plainLog is a log without colors and no-break spaces.
func plainLog(text []byte) []byte {
	return bytes.ReplaceAll(colorless(text), []byte(noBreakSpace), []byte(" "))
}

// jepsenLog are the lines of Jepsen's log, and those of history.txt:
//
//	INFO  jepsen.util - 2	:invoke	:write	4
//	2	:invoke	:write	4
//
// Where some lines name the logger, only those count: below a violation Jepsen prints parts of the history again. There
// are no times in them.
var jepsenLog = format{
	clean: plainLog,
	looks: func(text []byte) bool {
		first, _, _ := bytes.Cut(history.AfterComments(text), []byte{'\n'})
		return plainLine.Match(bytes.TrimSpace(first)) || bytes.Contains(text, []byte("jepsen.util"))
	},
	read: func(text string, in *importer) error {
		form := plainLine
		for line := range strings.Lines(text) {
			if strings.Contains(line, "jepsen.util") && loggedLine.MatchString(strings.TrimRight(line, "\r\n")) {
				form = loggedLine
				break
			}
		}
		at := 0
		for line := range strings.Lines(text) {
			if m := form.FindStringSubmatch(strings.TrimSpace(line)); m != nil {
				if err := in.addLine(m, at, !strings.HasSuffix(line, "\n")); err != nil {
					return fmt.Errorf("line %d: %w", in.line(at), err)
				}
			}
			at += len(line)
		}
		if len(in.events) == 0 {
			return fmt.Errorf("no line of this log is an operation such as \"INFO  jepsen.util - 2\t:invoke\t:write\t4\"")
		}
		return nil
	},
}

// addLine takes the parts of a line. One without a line end may be cut off.
func (in *importer) addLine(m []string, at int, open bool) error {
	e := event{process: strings.TrimPrefix(m[1], ":"), kind: m[2], f: m[3], at: at}
	r := &ednReader{text: m[4]}
	e.value, _ = r.next()
	if reason, ok := r.next(); ok {
		e.reason = reason.String()
	}
	switch {
	case r.err != nil && open:
		return fmt.Errorf("%s: %s", r.err.message, cutOff)
	case r.err != nil:
		return errors.New(r.err.message)
	case open && e.kind == "ok" && in.shortened(e.value):
		return fmt.Errorf("the last response looks truncated: %s; if it is complete, add a final newline", cutOff)
	}
	return in.add(e)
}

// shortened reports whether a value is the beginning of an earlier one, and equal to none.
func (in *importer) shortened(value node) (begins bool) {
	if value.kind != 0 && !value.isScalar() {
		return false
	}
	for i := range in.events {
		earlier := in.events[i].value
		for _, v := range append([]node{earlier}, earlier.items...) {
			if v.kind == 'n' {
				v.text = "nil"
			}
			if v.text == value.text && v.kind == value.kind {
				return false
			}
			begins = begins || strings.HasPrefix(v.text, value.text)
		}
	}
	return begins
}
