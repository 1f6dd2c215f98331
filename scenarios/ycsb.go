package scenarios

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"maps"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

var (
	ycsbMark     = regexp.MustCompile(`(?im)(^|\r)[ \t]*(recordcount|operationcount|[a-z]+proportion)[ \t=:]`)
	scenarioMark = regexp.MustCompile(`(?m)(^|\r)(version|load):`)
	propertyLine = regexp.MustCompile(`^(\s*([^\s=:]*)\s*[=:]?\s*)(.*?)\s*$`)
)

// ycsbText returns the text of a file if that is a property file of YCSB's core workload.
func ycsbText(data []byte) ([]byte, bool) {
	if len(data) > limitBytes {
		return nil, false
	}
	text := plaintext.Decode(data)
	return text, ycsbMark.Match(text) && !scenarioMark.Match(text)
}

// parseYCSB turns a property file into a scenario of the workload records. Missing properties have YCSB's defaults.
func parseYCSB(file string, text []byte) (*Scenario, error) {
	p := &properties{parser: newParser("YCSB workload", file, text), values: map[string]*yaml.Node{}}
	if at := slices.IndexFunc(bytes.Split(text, []byte("\n")), plaintext.HasLoneCR); at >= 0 {
		p.problems = append(p.problems, Problem{Line: at + 1, Col: 1, What: plaintext.ErrLoneCR.Error()})
		return nil, p.err()
	}
	p.split()

	s := Default()
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	if s.Name = notInName.ReplaceAllString(name, "-"); !isName(s.Name) {
		s.Name = "ycsb"
	}
	s.Doc, s.Target.Direct = "A YCSB workload.", true
	p.readPace(&s.Load)
	p.readRecords(&s.Load)
	p.readKeys(&s.Load)
	p.readMix(&s.Load)
	if ignored := p.unread(); len(ignored) > 0 {
		s.Doc += " These properties have no effect: " + strings.Join(ignored, ", ") + "."
		p.remark("these properties of %s had no effect: %s", filepath.Base(file), strings.Join(ignored, ", "))
	}
	s.Remarks = p.remarks
	return s, p.err()
}

// properties are the values of a file in the format of java.util.Properties, by their names in lower case.
type properties struct {
	*parser
	values  map[string]*yaml.Node
	asked   []string
	remarks []string
}

func (p *properties) remark(format string, args ...any) {
	p.remarks = append(p.remarks, fmt.Sprintf(format, args...))
}

func (p *properties) split() {
	for i := 0; i < len(p.lines); i++ {
		number, line := i+1, strings.TrimRight(p.lines[i], " \t\r")
		if start := strings.TrimSpace(line); start == "" || start[0] == '#' || start[0] == '!' {
			continue
		}
		var whole strings.Builder
		for ; strings.HasSuffix(line, `\`) && !strings.HasSuffix(line, `\\`) && i+1 < len(p.lines); i++ {
			whole.WriteString(strings.TrimSuffix(line, `\`))
			line = strings.TrimSpace(p.lines[i+1])
		}
		parts := propertyLine.FindStringSubmatch(whole.String() + line)
		value, _, _ := strings.Cut(parts[3], "#") // Java has no such comments, but people write them
		p.values[strings.ToLower(parts[2])] = &yaml.Node{
			Kind: yaml.ScalarNode, Value: strings.TrimSpace(value), Line: number, Column: len(parts[1]) + 1,
		}
	}
}

func (p *properties) readPace(l *Load) {
	l.Warmup, l.Arrival = 0, "constant"
	l.Clients = units.Count{N: p.count("threadcount", 1, 1)}
	if l.Rate = units.Rate(p.count("target", 0, 0)); l.Rate == 0 {
		l.Arrival = Default().Load.Arrival
	}
	l.Total = p.count("operationcount", 0, 0)
	seconds := p.count("maxexecutiontime", 0, 0)
	if seconds > 0 || l.Total > 0 {
		l.Duration = time.Duration(seconds) * time.Second
	}
	// YCSB stops at whichever comes first, but a run that misses its total is unknown. Many files have a count that is never meant to be reached.
	const slowRate = 100 // of one thread
	rate := cmp.Or(float64(l.Rate), slowRate*float64(l.Clients.N))
	if seconds > 0 && float64(l.Total) >= rate*float64(seconds) {
		p.remark("operationcount had no effect, because maxexecutiontime was likely to come first; --total %d stops at that count", l.Total)
		l.Total = 0
	}
}

func (p *properties) readRecords(l *Load) {
	l.Workloads = []string{"records"}
	p.word("workload", "core", "site.ycsb.workloads.CoreWorkload", "com.yahoo.ycsb.workloads.CoreWorkload")
	p.word("fieldlengthdistribution", "constant")
	p.word("scanlengthdistribution", "uniform")
	p.word("minscanlength", "1")
	l.Limit = p.count("maxscanlength", 1000, 1)
	l.Keys.KeySpace = p.count("recordcount", 1000, 1)
	fields, length := p.count("fieldcount", 10, 1), p.count("fieldlength", 100, 1)
	l.Keys.ValSize = units.Size(fields) * units.Size(length)
	if l.Keys.ValSize > maxValSize {
		p.refuse("fieldlength", fmt.Sprintf("records of %v are too large: at most %v", l.Keys.ValSize, maxValSize))
		return
	}
	updated := 1
	if p.word("writeallfields", "false", "true") == "true" {
		updated = fields
	}
	p.remark("all values had the same size, by default fieldcount × fieldlength = %d bytes; go-ycsb writes JSON to etcd, with %d bytes for a record and %d for an update",
		int(l.Keys.ValSize), jsonBytes(fields, length), jsonBytes(updated, length))
	p.word("readallfields", "true", "false") // a record is one value, so a read gets all of it
	if p.word("etcd.serializable_reads", "false", "true") == "true" {
		l.Consistency = "s"
	}
	switch p.word("requestdistribution", "uniform", "zipfian", "latest", "sequential") {
	case "zipfian":
		l.Keys.Distribution = "zipf"
	case "latest":
		l.Keys.Distribution = "latest"
	case "sequential":
		l.Keys.Sequential = true
	}
}

// jsonBytes returns the size of an object such as {"field0":"…"}, whose fields are encoded in Base64.
func jsonBytes(fields, length int) int {
	size := len("{")
	for i := range fields {
		size += len(`"field":"",`) + len(strconv.Itoa(i)) + base64.StdEncoding.EncodedLen(length)
	}
	return size
}

// readKeys makes keys as long as those of go-ycsb, which are the table, a colon, a prefix, and a number.
func (p *properties) readKeys(l *Load) {
	const hashDigits = 19
	digits := len(strconv.Itoa(l.Keys.KeySpace - 1))
	if p.word("insertorder", "hashed", "ordered") == "hashed" {
		digits = hashDigits
	} else {
		p.remark("insertorder=ordered only set the size of keys; new keys were spread among the old ones")
	}
	size := len(p.text("table", "usertable")+":"+p.text("keyprefix", "user")) + max(digits, p.count("zeropadding", 1, 0))
	l.Keys.KeySize = units.Size(size)
}

func (p *properties) readMix(l *Load) {
	const whole = 10_000 // weights are whole numbers
	l.Mix = map[string]int{}
	for _, part := range []struct {
		property, operation string
		share               float64
	}{
		{"readproportion", "read", .95},
		{"updateproportion", "write", .05},
		{"insertproportion", "insert", 0},
		{"scanproportion", "scan", 0},
		{"readmodifywriteproportion", "read-modify-write", 0},
	} {
		if n := p.value(part.property); n != nil {
			var err error
			if part.share, err = strconv.ParseFloat(n.Value, 64); err != nil || !(part.share >= 0 && part.share <= 100) {
				p.refuse(part.property, fmt.Sprintf("%q is not a proportion, such as 0.95", n.Value))
				return
			}
		}
		if part.share > 0 {
			l.Mix[part.operation] = max(1, int(math.Round(part.share*whole)))
		}
	}
	if len(l.Mix) == 0 {
		p.refuse("readproportion", "at least one proportion must be above 0")
	}
}

// unread returns the names of the other properties, such as those of a database. It reports those that look misspelled.
func (p *properties) unread() (names []string) {
	for _, name := range slices.Sorted(maps.Keys(p.values)) {
		meant := Nearest(name, p.asked)
		switch {
		case slices.Contains(p.asked, name):
		case strings.HasSuffix(name, "proportion") && strings.Trim(p.values[name].Value, "0.") != "",
			meant != "" && p.values[meant] == nil && len(name) <= len(meant)+1 && len(name) >= len(meant)-1:
			p.unknown(&yaml.Node{Kind: yaml.ScalarNode, Value: name, Line: p.values[name].Line}, "property", "", p.asked)
		default:
			names = append(names, strings.ToValidUTF8(name, "?"))
		}
	}
	return names
}

// value returns a property, or nil.
func (p *properties) value(name string) *yaml.Node {
	p.asked = append(p.asked, name)
	return p.values[name]
}

func (p *properties) text(name, usual string) string {
	if n := p.value(name); n != nil {
		return n.Value
	}
	return usual
}

func (p *properties) count(name string, usual, least int) int {
	n := p.value(name)
	if n == nil {
		return usual
	}
	count, err := strconv.ParseUint(n.Value, 10, 31)
	if err != nil || int(count) < least {
		p.refuse(name, fmt.Sprintf("%q is not a whole number from %d to %d", n.Value, least, math.MaxInt32))
		return usual
	}
	return int(count)
}

// word returns a property that is one of some words. The first is its default.
func (p *properties) word(name string, allowed ...string) string {
	n := p.value(name)
	if n == nil {
		return allowed[0]
	}
	at := slices.IndexFunc(allowed, func(word string) bool { return strings.EqualFold(word, n.Value) })
	if at < 0 {
		p.refuse(name, fmt.Sprintf("%q isn't supported; allowed: %s", n.Value, strings.Join(allowed, ", ")))
	}
	return allowed[max(at, 0)]
}

func (p *properties) refuse(name, why string) {
	place := p.values[name]
	if place == nil {
		place = &yaml.Node{}
	}
	p.problem(place, name+": "+why)
}
