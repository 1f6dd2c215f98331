package units

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Unit is what a Quantity measures. Its value is the name that exports use.
type Unit string

// The units. A share goes from 0 to 1.
const (
	Time      Unit = "seconds"
	PerSecond Unit = "per_second"
	Share     Unit = "ratio"
	Bytes     Unit = "bytes"
	Number    Unit = "count"
)

// Quantity is the value of a metric, or a limit for it.
type Quantity struct {
	Unit    Unit
	Value   float64
	AtLeast bool // the true value may be higher
	AtMost  bool // the true value may be lower
}

// String writes the quantity for a reader: "4.6 ms", "2,400/s", "≥ 5.00 s", "≤ 1.20 s".
func (q Quantity) String() string {
	if mark := BoundMark(q.AtLeast, q.AtMost); mark != "" {
		return mark + Quantity{Unit: q.Unit, Value: q.Value}.String()
	}
	switch q.Unit {
	case Time:
		return ShowDuration(time.Duration(math.Round(q.Value * float64(time.Second))))
	case PerSecond:
		if q.Value > 0 && q.Value < 9.95 {
			return strconv.FormatFloat(q.Value, 'g', 2, 64) + "/s"
		}
		return Thousands(int64(math.Round(q.Value))) + "/s"
	case Share:
		return ShowShare(q.Value)
	case Bytes:
		return ShowBytes(q.Value)
	}
	if q.Value >= 1000 {
		return Thousands(int64(math.Round(q.Value)))
	}
	return strconv.FormatFloat(q.Value, 'g', 4, 64)
}

// BoundMark returns what stands before a value that is only a lower bound, only an upper one, or an estimate between two bounds.
func BoundMark(atLeast, atMost bool) string {
	switch {
	case atLeast && atMost:
		return "≈ "
	case atLeast:
		return "≥ "
	case atMost:
		return "≤ "
	}
	return ""
}

// Describe returns what a quantity of the unit is called, and examples.
func (u Unit) Describe() (noun, examples string) {
	switch u {
	case Time:
		return "duration", "25ms, 1.5s, 2m"
	case PerSecond:
		return "rate", "2000/s, 2k/s, 120k/m"
	case Share:
		return "share", "0.5%"
	case Bytes:
		return "size", "2GB, 512MiB, 40kB"
	}
	return "number", "3"
}

// leadingNumber matches a number, which may have thousands separators or an exponent, and the space before its unit.
var leadingNumber = regexp.MustCompile(`^\+?([1-9][0-9]{0,2}(?:,[0-9]{3})+(?:\.[0-9]+)?|[0-9.]+(?:[eE][+-]?[0-9]+)?) *([^0-9., ].*)?$`)

// Parse reads a value of the unit. It accepts whatever flags and scenario files do, and whatever Quantity.String writes.
func (u Unit) Parse(text string) (float64, error) {
	if parts := leadingNumber.FindStringSubmatch(strings.TrimSpace(text)); parts != nil {
		number, err := strconv.ParseFloat(strings.ReplaceAll(parts[1], ",", ""), 64)
		if value, ok := u.scale(number, parts[2]); ok && err == nil {
			return value, nil
		}
	}
	noun, examples := u.Describe()
	return 0, fmt.Errorf("%q is not a %s, such as %s", text, noun, examples)
}

// scale applies the suffix of a number.
func (u Unit) scale(number float64, suffix string) (value float64, ok bool) {
	text := strconv.FormatFloat(number, 'f', -1, 64) + suffix
	switch u {
	case Time:
		duration, err := ParseDuration(text)
		return duration.Seconds(), err == nil
	case PerSecond:
		rate, err := ParseRate(text)
		return float64(rate), err == nil
	case Bytes:
		size, err := ParseSize(text)
		return float64(size), err == nil
	case Share:
		return number / 100, suffix == "%" || text == "0"
	}
	factor, ok := multipliers[suffix]
	return number * factor, ok && number < 1e15
}

// multipliers are the suffixes of rates and numbers.
var multipliers = map[string]float64{"": 1, "k": 1e3, "K": 1e3, "M": 1e6}
