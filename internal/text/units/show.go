package units

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/dustin/go-humanize"
)

// ShowDuration writes a duration with two or three significant digits and a space before the unit: "4.6 ms".
func ShowDuration(d time.Duration) string {
	for _, unit := range []struct {
		size time.Duration
		name string
	}{{time.Hour, "h"}, {time.Second, "s"}, {time.Millisecond, "ms"}, {time.Microsecond, "µs"}} {
		if v := float64(d) / float64(unit.size); math.Abs(v) >= .9995 { // what rounds to 1000 µs is 1.00 ms
			decimals := 2
			if math.Abs(v) >= 100 {
				decimals = 0
			} else if math.Abs(v) >= 10 {
				decimals = 1
			}
			return fmt.Sprintf("%.*f %s", decimals, v, unit.name)
		}
	}
	if d == 0 {
		return "0"
	}
	return fmt.Sprintf("%d ns", d.Nanoseconds())
}

// ShowBytes writes a size with three significant digits: "45.1 MB".
func ShowBytes(bytes float64) string {
	unit := 0
	for ; bytes >= 999.5 && unit < 4; unit++ {
		bytes /= 1000
	}
	return strconv.FormatFloat(bytes, 'g', 3, 64) + " " + []string{"B", "kB", "MB", "GB", "TB"}[unit]
}

// ShowShare writes a share as a percentage. Its distance from 0 % or 100 %, whichever is nearer, has two significant digits:
// "0.05 %", "28 %", "99.95 %".
func ShowShare(share float64) string {
	percent, scale := 100*share, 1.0
	if distance := min(percent, 100-percent); distance > 0 {
		scale = math.Pow(10, min(9, 1-math.Floor(math.Log10(distance))))
	}
	return strconv.FormatFloat(math.Round(percent*scale)/scale, 'f', -1, 64) + " %"
}

// Thousands writes a count with commas.
func Thousands(n int64) string { return humanize.Comma(n) }
