package lastwords

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
)

// entry is a line that a logger wrote.
type entry struct {
	level   string // Panic, Fatal, "error", or "info" for any lower one; "" = the line has none
	message string
	err     string
	stack   string
	// recovered is the panic that the line only passes on.
	recovered string
}

// text returns the message with its error, in one line.
func (e entry) text() string {
	text := e.message
	if !strings.Contains(text, e.err) {
		text = strings.TrimPrefix(text+": "+e.err, ": ")
	}
	return strings.Join(strings.Fields(text), " ")
}

// levels maps the loggers' names of levels, in lower case, to those of an entry.
var levels = map[string]string{
	"panic": Panic, "dpanic": Panic, "pani": Panic, "pnc": Panic,
	"fatal": Fatal, "fata": Fatal, "ftl": Fatal,
	"error": "error", "erro": "error", "err": "error", "critical": "error", "crit": "error", "severe": "error",
	"warning": "info", "warn": "info", "wrn": "info", "notice": "info", "info": "info", "inf": "info",
	"debug": "info", "debu": "info", "dbg": "info", "trace": "info", "trc": "info",
}

// letters maps the one-letter levels of capnslog and klog. capnslog logs both panics and fatal errors as critical.
var letters = map[string]string{"C": Panic, "F": Fatal, "E": "error"}

var (
	// timestamp may follow a process ID, as in NATS, or the name of a logger, as in "raft2026/01/02 15:04:05".
	timestamp = regexp.MustCompile(`^(?:\[\d+\] |[a-z]+)?\[?(?:\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?|\d\.\d+e\+09)\]?\s+`)
	capnslog  = regexp.MustCompile(`^([CEWNIDT]) \| (.*)`)
	klog      = regexp.MustCompile(`^([FEWI])\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ \S+\] (.*)`)
	// redisPrefix is the process, its role, the time, and the level in a line of Redis. Modules may leave out the role and the level.
	redisPrefix = regexp.MustCompile(`^\d+:(?:[CMSX] )?\d\d [A-Z][a-z]{2} (?:\d{4} )?\d\d:\d\d:\d\d\.\d+ (?:([.*-]) |# )?`)
	// levelWord matches "[ERROR] ", "ERROR ", "ERROR: ", "FATA[0003] ", and zap's "error" before a tab.
	levelWord = regexp.MustCompile(`^(?:\[([A-Za-z]+) *\]:?\s+|([A-Z]+)(?:\[[^\]]*\]|:)?\s+|([a-z]+)\t)`)
	caller    = regexp.MustCompile(`^(?:\S+\t)?\S+\.go:\d+:?\s+`) // after the name of zap's logger, if it has one
	pair      = regexp.MustCompile(`(?:^|\s+)([\w.@-]+)=("(?:[^"\\]|\\.)*"|\S*)`)
	// jsonField also matches a string that was cut off. Long lines are stored without their end, so they may not be valid JSON.
	jsonField = regexp.MustCompile(`"([\w@]+)": ?"((?:[^"\\]|\\.)*)`)
)

// parse takes a line apart. A line in an unknown format is all message.
func parse(line string) (e entry) {
	switch {
	case strings.HasPrefix(line, `{"`):
		e.readJSON(line)
	case strings.HasPrefix(line, "time="), strings.HasPrefix(line, "ts="), strings.HasPrefix(line, "level="):
		e.readPairs(line)
	default:
		e.readConsole(line)
	}
	if e.message == "" && e.err == "" {
		e.message = line
	}
	return e
}

func (e *entry) readJSON(text string) {
	for _, m := range jsonField.FindAllStringSubmatch(text, -1) {
		value := m[2]
		_ = json.Unmarshal([]byte(`"`+value+`"`), &value) // if it was cut off within an escape, it stays as it is
		e.set(m[1], value)
	}
}

func (e *entry) readPairs(text string) {
	for _, m := range pair.FindAllStringSubmatch(text, -1) {
		value, err := strconv.Unquote(m[2])
		if err != nil {
			value = m[2]
		}
		e.set(m[1], value)
	}
}

// readConsole reads a line for people: a timestamp, a level, the caller, the message, and fields, all of them optional.
func (e *entry) readConsole(line string) {
	if m := redisPrefix.FindStringSubmatch(line); m != nil {
		e.message = line[len(m[0]):]
		if m[1] != "" { // the highest level, "#", has both routine messages and fatal ones
			e.level = "info"
		}
		return
	}
	text := timestamp.ReplaceAllString(line, "")
	m := klog.FindStringSubmatch(text)
	if m == nil && text != line {
		m = capnslog.FindStringSubmatch(text)
	}
	if m != nil {
		e.level, e.message = cmp.Or(letters[m[1]], "info"), m[2]
		return
	}
	if m = levelWord.FindStringSubmatch(text); m != nil {
		if e.level = levels[strings.ToLower(m[1]+m[2]+m[3])]; e.level != "" {
			text = text[len(m[0]):]
		}
	}
	text = caller.ReplaceAllString(text, "")
	if message, fields, ok := strings.Cut(text, "\t{"); ok {
		e.message = message
		e.readJSON(fields)
	} else if at := fieldsBegin(text); at > 0 && e.level != "" {
		e.message = strings.TrimSuffix(text[:at], ":")
		e.readPairs(text[at:])
	} else {
		e.message = text
	}
}

// fieldsBegin returns where the pairs such as key=value at the end of a text begin, or -1.
func fieldsBegin(text string) int {
	at, end := -1, 0
	for _, m := range pair.FindAllStringIndex(text, -1) {
		if at < 0 || m[0] != end {
			at = m[0]
		}
		end = m[1]
	}
	if end != len(text) {
		return -1
	}
	return at
}

// set keeps the first value of a field, because later ones may belong to nested objects.
func (e *entry) set(name, value string) {
	switch strings.TrimPrefix(name, "@") {
	case "level", "lvl", "severity":
		e.level = cmp.Or(e.level, levels[strings.ToLower(value)], "info")
	case "msg", "message":
		e.message = cmp.Or(e.message, value)
	case "error", "err":
		e.err = cmp.Or(e.err, value)
	case "panic", "recovered":
		e.recovered = cmp.Or(e.recovered, value)
	case "stacktrace", "stack":
		e.stack = cmp.Or(e.stack, value)
	}
}
