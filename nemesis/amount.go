package nemesis

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// amount is a number that the user may choose. It follows the name of a shape, as in "slow=35ms", or is the whole shape: "35ms".
type amount[T any] struct {
	allowed string // for errors
	parse   func(string) (T, bool)
}

// amounts are those that a fault takes, by the name of the shape; "" = the shape is the amount.
type amounts map[string]interface{ check(text string) error }

func (a amount[T]) check(text string) error {
	if _, ok := a.parse(text); !ok {
		return fmt.Errorf("%q is not %s", text, a.allowed)
	}
	return nil
}

// in returns the amount that a shape has, or else the usual one.
func (a amount[T]) in(shape string, usual T) T {
	if _, text := splitShape(shape); text != "" {
		if given, ok := a.parse(text); ok {
			return given
		}
	}
	return usual
}

// splitShape returns the name and the amount of a shape. Either may be missing.
func splitShape(shape string) (name, amount string) {
	if shape != "" && (shape[0] < 'a' || shape[0] > 'z') {
		return "", shape
	}
	name, amount, _ = strings.Cut(shape, "=")
	return name, amount
}

// shapeName returns a shape without its amount.
func shapeName(shape string) string {
	name, _ := splitShape(shape)
	return name
}

// knows reports whether a word is meant as one of the fault's shapes, even if its amount is wrong.
func (f *Fault) knows(word string) bool {
	name, _ := splitShape(word)
	return slices.Contains(f.Shapes, name) || f.amounts[name] != nil
}

// checkShape returns what is wrong with a shape.
func (f *Fault) checkShape(shape string) error {
	name, text := splitShape(shape)
	switch {
	case shape == "" || slices.Contains(f.Shapes, shape):
		return nil
	case f.amounts[name] != nil:
		if err := f.amounts[name].check(text); err != nil {
			return fmt.Errorf("%s: %w%s", strings.TrimSpace(f.Name+" "+name), err, lossHint(f.Name, shape))
		}
		return nil
	case slices.Contains(f.Shapes, name):
		return fmt.Errorf("the variant %s of %s accepts no amount, so %q isn't allowed", name, f.Name, shape)
	}
	return fmt.Errorf("%s has no variant (shape) %q%s; allowed: %s%s", f.Name, shape, spelling.Meant(shape, f.Shapes), f.allowedShapes(), lossHint(f.Name, shape))
}

// allowedShapes lists the shapes for an error.
func (f *Fault) allowedShapes() string {
	all := slices.Clone(f.Shapes)
	for _, name := range slices.Sorted(maps.Keys(f.amounts)) {
		if name == "" {
			all = append(all, "any amount (docs/FAULTS.md#your-own-numbers)")
		} else {
			all = append(all, name+"=AMOUNT")
		}
	}
	if len(all) == 0 {
		return "none"
	}
	return strings.Join(all, ", ")
}

// Limits of amounts. They keep the arithmetic of links and clocks from overflowing.
const (
	longestWait  = time.Hour
	longestJump  = 100 * 365 * 24 * time.Hour
	mostSpeedup  = 1e6
	mostPerCount = 1 << 30
)

var (
	aDuration = durationUpTo(longestWait, "a duration above 0 and up to 1h, such as 5s")
	aJump     = durationUpTo(longestJump, "a duration above 0 and up to 100 years, such as 90s or 30d")
	// aWait is drawn anew each time from a range. A single duration has no jitter.
	aWait = amount[units.Span]{aRange, parseRange}
	// aDelay is like aWait, but a single duration has a jitter of half its length.
	aDelay = amount[units.Span]{aRange, func(text string) (units.Span, bool) {
		if d, ok := aDuration.parse(text); ok {
			return units.Span{Min: d - d/2, Max: d + d/2}, true
		}
		return parseRange(text)
	}}
	aShare    = numberWith("%", .01, 99.99, "a percentage from 0.01% to 99.99%, such as 5%")
	aCPUShare = numberWith("%", 1, 99, "a percentage from 1% to 99%, such as 25%")
	aSpeedup  = numberWith("x", 1.0001, mostSpeedup, "a speed from 1.0001x to 1000000x, such as 1.5x")
	aSlowdown = numberWith("x", .001, .9999, "a speed from 0.001x to 0.9999x, such as 0.5x")
	aRate     = amount[int]{"a number of bytes per second from 1 to 1GiB, such as 500KB", func(text string) (int, bool) {
		size, err := units.ParseSize(strings.TrimSuffix(text, "/s"))
		return int(size), err == nil && size > 0 && size <= mostPerCount && !strings.Contains(text, " ")
	}}
	aRevisionCount = amount[int]{"a number of revisions, such as 1000", func(text string) (int, bool) {
		n, err := strconv.Atoi(text)
		return n, err == nil && n >= 0 && n <= mostPerCount
	}}
)

const aRange = "a duration or range above 0 and up to 1h, such as 35ms, 35ms..55ms, or 45ms±10ms"

func durationUpTo(most time.Duration, allowed string) amount[time.Duration] {
	return amount[time.Duration]{allowed, func(text string) (time.Duration, bool) {
		d, err := units.ParseDuration(text)
		return d, err == nil && d > 0 && d <= most && !strings.ContainsFunc(text, breaksLine)
	}}
}

func numberWith(unit string, least, most float64, allowed string) amount[float64] {
	return amount[float64]{allowed, func(text string) (float64, bool) {
		digits, ok := strings.CutSuffix(text, unit)
		n, err := strconv.ParseFloat(digits, 64)
		return n, ok && err == nil && n >= least && n <= most
	}}
}

// parseRange reads "35ms", "35ms..55ms", or "45ms±10ms". The last may be written with "+-".
func parseRange(text string) (units.Span, bool) {
	span, err := units.ParseSpan(text)
	if middle, jitter, ok := strings.Cut(strings.Replace(text, "+-", "±", 1), "±"); ok {
		m, errMiddle := units.ParseDuration(middle)
		j, errJitter := units.ParseDuration(jitter)
		if errMiddle != nil || errJitter != nil || j < 0 {
			return span, false
		}
		span, err = units.Span{Min: m - j, Max: m + j}, nil
	}
	return span, err == nil && span.Min >= 0 && span.Max > 0 && span.Max <= longestWait && !strings.ContainsFunc(text, breaksLine)
}

// centered returns the middle of a range, and how far it reaches to each side.
func centered(s units.Span) (middle, jitter time.Duration) {
	jitter = (s.Max - s.Min) / 2
	return s.Min + jitter, jitter
}
