package exchange

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// The lines of Jepsen's log, of Maelstrom's console and of history.txt: the process, the type, the function, the value,
// and perhaps the error, with white space between them. In a log they follow the name of the logger, and some versions
// put a number in brackets between. The patterns end with the function, because matching a large value would be slow.
var (
	loggedLine = regexp.MustCompile(`^.*jepsen\.util(?::| -)?\s+(?:\[\s*\d+\s*\]\s*)?([^\s{\[(]\S*)\s+:(invoke|ok|fail|info)\s+:(\S+)`)
	plainLine  = regexp.MustCompile(`^([^\s{\[(]\S*)\s+:(invoke|ok|fail|info)\s+:(\S+)`)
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
	looks: startsPlain,
	read:  readLog,

	allowsLoneCR: true, // logs quote the progress bars of other programs
}

// readLog takes the plain lines until it meets one of the logger, and then starts over with those.
func readLog(text io.Reader, in *importer) error {
	lines, form := bufio.NewReader(text), plainLine
	named := false // some line names the logger
	var wrong error
	for number := 1; wrong == nil || form == plainLine; number++ {
		line, _ := lines.ReadString('\n') // the caller reports errors of reading
		if line == "" {
			break
		}
		if hidesOperation(line) {
			return fmt.Errorf("line %d: %w", number, plaintext.ErrLoneCR)
		}
		if isUTF16Operation(line) {
			return fmt.Errorf("line %d: %w", number, plaintext.ErrEncoding)
		}
		if form == plainLine && strings.Contains(line, "jepsen.util") {
			if named = true; loggedLine.MatchString(strings.TrimRight(line, "\r\n")) {
				form, wrong = loggedLine, nil
				in.forgetEvents()
			}
		}
		trimmed := strings.TrimSpace(line)
		if m := form.FindStringSubmatch(trimmed); m != nil && wrong == nil {
			if err := in.addLine(m, trimmed[len(m[0]):], number, !strings.HasSuffix(line, "\n")); err != nil {
				wrong = fmt.Errorf("line %d: %w", number, err)
			}
		}
	}
	switch {
	case !named && !startsPlain(plainLog(in.head)):
		first, _, _ := bytes.Cut(bytes.TrimSpace(in.head), []byte("\n"))
		return fmt.Errorf("it begins with %.40q: expected operation maps in EDN or JSON, or one list of them, or lines of Jepsen's log or history.txt", first)
	case wrong == nil && len(in.events.places) == 0:
		return fmt.Errorf("no line of this log is an operation such as \"INFO  jepsen.util - 2\t:invoke\t:write\t4\"")
	}
	return wrong
}

// hidesOperation reports whether a lone CR joins an operation to other text in one line.
func hidesOperation(line string) bool {
	line = strings.TrimSpace(line)
	if !strings.Contains(line, "\r") {
		return false
	}
	return slices.ContainsFunc(strings.Split(line, "\r"), isOperation)
}

// isOperation reports whether a line is an operation, in a log or in history.txt.
func isOperation(line string) bool {
	line = strings.TrimSpace(line)
	return plainLine.MatchString(line) || loggedLine.MatchString(line)
}

// isUTF16Operation reports whether a line is an operation in UTF-16, as after appending to a log in PowerShell.
func isUTF16Operation(line string) bool {
	if !strings.Contains(line, "\x00") {
		return false
	}
	return isOperation(strings.ToValidUTF8(strings.ReplaceAll(line, "\x00", ""), ""))
}

// startsPlain reports whether a text begins like history.txt.
func startsPlain(text []byte) bool {
	first, _, _ := bytes.Cut(history.AfterComments(text), []byte{'\n'})
	return plainLine.Match(bytes.TrimSpace(first))
}

// addLine takes the matched parts of a line, and the rest of it. One without a line end may be cut off.
func (in *importer) addLine(m []string, rest string, line int, open bool) error {
	e := event{process: strings.TrimPrefix(m[1], ":"), kind: m[2], f: m[3], line: line}
	r := &ednReader{text: rest}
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
	for _, earlier := range in.events.all() {
		for _, v := range append([]node{earlier.value}, earlier.value.items...) {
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
