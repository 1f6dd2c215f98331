// Package units parses and prints quantities of flags and scenario files: sizes, rates, and counts. Each is a
// pflag.Value, so that flags and files accept the same text.
package units

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Size is a number of bytes: "256", "1KiB", "10MB", "4GiB".
type Size uint64

// suffixes are the units of sizes. Longer ones come first, because some end in others.
var suffixes = []struct {
	name  string
	bytes uint64
}{
	{"KiB", 1 << 10}, {"MiB", 1 << 20}, {"GiB", 1 << 30}, {"TiB", 1 << 40},
	{"kB", 1e3}, {"KB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"TB", 1e12}, {"B", 1},
}

// ParseSize parses a size. The number may have a fraction if the result is a whole number.
func ParseSize(text string) (Size, error) {
	number, unit := strings.TrimSpace(text), uint64(1)
	for _, s := range suffixes {
		if rest, ok := strings.CutSuffix(number, s.name); ok {
			number, unit = strings.TrimSpace(rest), s.bytes
			break
		}
	}
	value, err := plain(number)
	bytes := value * float64(unit)
	if err == nil && bytes >= math.MaxInt64 {
		return 0, fmt.Errorf("%q is too large", text)
	}
	if err != nil || math.Abs(bytes-math.Round(bytes)) > 1e-15*bytes {
		return 0, fmt.Errorf("%q is not a size, such as 256, 1KiB, or 10MB", text)
	}
	return Size(math.Round(bytes)), nil
}

// String returns the shortest exact text. ParseSize gives the same size again.
func (s Size) String() string {
	for _, binary := range []bool{true, false} {
		for i := len(suffixes) - 2; i >= 0; i-- {
			u := suffixes[i]
			if u.name != "KB" && strings.Contains(u.name, "i") == binary && s != 0 && uint64(s)%u.bytes == 0 {
				return strconv.FormatUint(uint64(s)/u.bytes, 10) + u.name
			}
		}
	}
	return strconv.FormatUint(uint64(s), 10)
}

// Approximate writes a number of bytes for a message: "812 B", "1.4 MiB".
func Approximate(bytes int64) string {
	value, unit := float64(bytes), ""
	for _, larger := range []string{"KiB", "MiB", "GiB", "TiB"} {
		if value >= 1024 {
			value, unit = value/1024, larger
		}
	}
	if unit == "" {
		return fmt.Sprintf("%d B", bytes)
	}
	return fmt.Sprintf("%.1f %s", value, unit)
}

// Set implements pflag.Value.
func (s *Size) Set(text string) (err error) { *s, err = ParseSize(text); return err }

// Type implements pflag.Value.
func (s *Size) Type() string { return "size" }

// Rate is a number of operations per second: "2000", "2000/s", "120k/m". Zero means a closed loop.
type Rate float64

// ParseRate parses a rate.
func ParseRate(text string) (Rate, error) {
	number, per := strings.TrimSpace(text), 1.0
	for suffix, seconds := range map[string]float64{"/s": 1, "/m": 60, "/h": 3600} {
		if rest, ok := strings.CutSuffix(number, suffix); ok {
			number, per = rest, seconds
		}
	}
	digits := strings.TrimRight(number, "kKM")
	times, known := multipliers[number[len(digits):]]
	if known {
		number = digits
	}
	value, err := plain(number)
	if err == nil && value*times > 1e9 {
		return 0, fmt.Errorf("%q is too high: at most 1000M", text)
	}
	if err != nil {
		return 0, fmt.Errorf("%q is not a rate, such as 2000, 2000/s, or 120k/m", text)
	}
	return Rate(value * times / per), nil
}

// String returns the rate per second: "2000/s".
func (r Rate) String() string {
	if r == 0 {
		return "0"
	}
	return strconv.FormatFloat(float64(r), 'f', -1, 64) + "/s"
}

// Set implements pflag.Value.
func (r *Rate) Set(text string) (err error) { *r, err = ParseRate(text); return err }

// Type implements pflag.Value.
func (r *Rate) Type() string { return "rate" }

// Count is a number, or a number per node: "30", "6n". It may be allowed to grow up to a limit: "6n..500".
type Count struct {
	N       int
	PerNode bool
	Most    int // the limit; 0 = the count is fixed
}

// MostClients is the usual limit of a load's clients.
const MostClients = 4000

// parseCount parses a count.
func parseCount(text string) (Count, error) {
	first, limit, grows := strings.Cut(text, "..")
	count, err := parseFixedCount(first)
	if err != nil || !grows {
		return count, err
	}
	most, err := parseFixedCount(limit)
	if err != nil || most.PerNode || most.N < count.N {
		return Count{}, fmt.Errorf("%q is not a range of counts, such as 30..500 or 6n..500", text)
	}
	count.Most = most.N
	return count, nil
}

func parseFixedCount(text string) (Count, error) {
	number, perNode := strings.CutSuffix(strings.TrimSpace(text), "n")
	n, err := strconv.Atoi(number)
	if n > 1e6 { // also if ParseUint reports a number out of range
		return Count{}, fmt.Errorf("%q is too large: at most 1000000", text)
	}
	if err != nil || n < 0 {
		return Count{}, fmt.Errorf("%q is not a count, such as 30, or 6n for six per node", text)
	}
	return Count{N: n, PerNode: perNode}, nil
}

// For returns the count for a cluster with this number of nodes.
func (c Count) For(nodes int) int {
	if c.PerNode {
		return c.N * nodes
	}
	return c.N
}

func (c Count) String() string {
	text := strconv.Itoa(c.N)
	if c.PerNode {
		text += "n"
	}
	if c.Most > 0 {
		text += ".." + strconv.Itoa(c.Most)
	}
	return text
}

// Set implements pflag.Value.
func (c *Count) Set(text string) (err error) { *c, err = parseCount(text); return err }

// Type implements pflag.Value.
func (c *Count) Type() string { return "count" }

// durationForm matches a duration: days, then Go's units.
var durationForm = regexp.MustCompile(`^(?:([0-9]+)d)?((?:[0-9.]+(?:ns|us|µs|μs|ms|s|m|h))*)$`)

// ParseDuration parses a duration in Go's form, optionally with days: "7d", "1d12h". "0" needs no unit. Negative
// durations are errors.
func ParseDuration(text string) (time.Duration, error) {
	trimmed := strings.TrimSpace(text)
	if zero, err := time.ParseDuration(trimmed); err == nil && zero >= 0 {
		return zero, nil
	}
	form := durationForm.FindStringSubmatch(trimmed)
	if form == nil || trimmed == "" {
		return 0, fmt.Errorf("%q is not a duration, such as 500ms, 30s, or 2m", text)
	}
	days, err := strconv.ParseInt("0"+form[1], 10, 64)
	rest, err2 := time.ParseDuration("0s" + form[2])
	const day = 24 * time.Hour
	if most := int64(math.MaxInt64/day) - 1; err != nil || err2 != nil || days > most || rest > day*time.Duration(most-days) {
		return 0, fmt.Errorf("%q is too long: at most %dd", text, most)
	}
	return time.Duration(days)*day + rest, nil
}

// FormatDuration returns a duration without the zero units that Go appends: "2m", not "2m0s".
func FormatDuration(d time.Duration) string {
	text := d.String()
	if strings.HasSuffix(text, "m0s") {
		text = strings.TrimSuffix(text, "0s")
	}
	if strings.HasSuffix(text, "h0m") {
		text = strings.TrimSuffix(text, "0m")
	}
	return text
}

// Period is a duration for flags.
type Period time.Duration

// Set implements pflag.Value.
func (p *Period) Set(text string) error {
	d, err := ParseDuration(text)
	*p = Period(d)
	return err
}

func (p *Period) String() string { return FormatDuration(time.Duration(*p)) }

// Type implements pflag.Value.
func (p *Period) Type() string { return "duration" }

// plain parses a finite number of at least 0, without exponent, sign, or hexadecimal digits.
func plain(text string) (float64, error) {
	if strings.Trim(text, "0123456789.") != "" {
		return 0, fmt.Errorf("%q is not a number", text)
	}
	return strconv.ParseFloat(text, 64)
}
