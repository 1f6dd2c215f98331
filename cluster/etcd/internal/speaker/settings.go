package speaker

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/program"
)

// setting is a flag of the server, with a value.
type setting struct{ name, value string }

func settingsOf(args []string) (all []setting) {
	for _, arg := range args {
		name, value, _ := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		all = append(all, setting{name, value})
	}
	return all
}

func (s setting) has(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(s.name, word) })
}

// changesAnswersOverTime reports whether a restart may rightly change what clients see, because it starts a timer again or
// changes the size of a file.
func (s setting) changesAnswersOverTime() bool {
	return s.has("auto-compaction-retention", "quota", "token-ttl") && s.value != "0"
}

// period returns the time of the setting with a word in its name, or 0.
func (s *Speaker) period(word string) time.Duration {
	for _, setting := range settingsOf(s.Args) {
		if d, err := time.ParseDuration(setting.value); err == nil && setting.has(word) {
			return d
		}
	}
	return 0
}

// undrawn has parts of the names of the flags that programs leave alone. All others are drawn, so a new one is, too.
var undrawn = []string{
	// They say who and where a member is, or need files.
	"name", "url", "dir", "file", "initial-cluster", "discovery", "proxy", "address", "socket", "cors", "whitelist",
	// They need certificates, or a collector of traces.
	"cert", "tls", "cipher", "san-", "tracing",
	// The driver has fields for these, or reads what they write.
	"heartbeat", "election-timeout", "bcrypt", "log", "version", "help",
	// They give up what programs rely on: the data, the quorum, or the connections.
	"unsafe", "force-new", "v2", "mlock", "strict-reconfig", "keepalive", "raft-",
}

// choices are for the flags whose help doesn't show their values. Each choice is a list of arguments.
var choices = map[string][]string{
	"auto-compaction-retention":   {"=2s", "=5s", "=3 --auto-compaction-mode=revision"},
	"backend-bbolt-freelist-type": {"=array"}, "metrics": {"=extensive"}, "enable-grpc-gateway": {"=false"},
	"quota-backend-bytes": {"=200000", "=500000", "=-1"},
}

var (
	flagInHelp = regexp.MustCompile(`(?m)^  --([a-z0-9-]+)(?: '?([^'\s]*)'?)?.*$`)
	gateInHelp = regexp.MustCompile(`(?m)^\s+(\w+)=true\|false \(\w+ - default=(true|false)\)`)
)

// DrawFlags returns a few flags with other values than their defaults, from the help of the server. Limits and periods
// are so low that a program can get past them. given are the arguments that the caller has chosen.
func DrawFlags(rng *rand.Rand, help string, wish program.Wish, given []string) (args []string) {
	const usualShare, aimedShare = .06, .3
	drawn := func(name string) bool { return rng.Float64() < usualShare+aimedShare*float64(wish.Fits(name)) }
	often := rng.IntN(2) == 0 // a member that was away needs a snapshot
	for _, match := range flagInHelp.FindAllStringSubmatch(help, -1) {
		flag := setting{match[1], match[2]}
		if flag.has(undrawn...) || !drawn(flag.name) && !(often && flag.has("snapshot-count", "snapshot-catchup")) {
			continue
		}
		if list := choices[flag.name]; list != nil {
			args = append(args, strings.Fields("--"+flag.name+program.OneOf(rng, list...))...)
		} else if value := flag.other(rng); value != "" {
			args = append(args, "--"+flag.name+"="+value)
		}
	}
	if gates := drawGates(help, func(name string) bool { return drawn(name) || rng.IntN(8) == 0 }); gates != "" {
		args = append(args, "--feature-gates="+gates)
	}
	return slices.DeleteFunc(args, func(arg string) bool {
		name := settingsOf([]string{arg})[0].name
		return slices.ContainsFunc(settingsOf(given), func(s setting) bool { return s.name == name })
	})
}

// other returns a value for a flag that has its default, or "" if its kind isn't known.
func (s setting) other(rng *rand.Rand) string {
	between := func(low, high float64) int { return int(low * math.Pow(high/low, rng.Float64())) }
	_, notNumber := strconv.Atoi(s.value)
	_, notTime := time.ParseDuration(s.value)
	switch {
	case s.value == "true" || s.value == "false":
		return strconv.FormatBool(s.value == "false")
	case s.has("-bytes"):
		return strconv.Itoa(between(2000, 50_000))
	case notNumber == nil || s.has("-entries", "-megabytes", "max-"):
		return strconv.Itoa(between(2, 12))
	case notTime == nil || s.has("-interval", "-time"):
		return fmt.Sprint(between(300, 2000), "ms")
	}
	return ""
}

// drawGates switches some features the other way. One whose name continues that of another needs that one.
func drawGates(help string, drawn func(name string) bool) string {
	var switched []string
	matches := gateInHelp.FindAllStringSubmatch(help, -1)
	for _, match := range matches {
		// Some stand for all others, and members only have made-up addresses for each other.
		if name := match[1]; strings.HasPrefix(name, "All") || strings.HasSuffix(name, "Addr") || !drawn(name) {
			continue
		}
		for _, needed := range matches {
			if strings.HasPrefix(match[1], needed[1]) && (needed[1] == match[1] || needed[2] == "false") {
				switched = append(switched, needed[1]+"="+strconv.FormatBool(needed[2] == "false"))
			}
		}
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(switched))), ",")
}
