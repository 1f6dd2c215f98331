package compare

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Loader returns the runs that the user means by a reference, such as an ID or the path of a baseline.
type Loader func(ref string) ([]Run, error)

// Compare compares the sides that two lists of references name.
func (load Loader) Compare(base, other []string, tolerance float64) (*Comparison, error) {
	before, err := load.Side(base)
	if err != nil {
		return nil, err
	}
	if slices.Equal(base, other) {
		return WithThemselves(before, tolerance), nil
	}
	after, err := load.Side(other)
	if err != nil {
		return nil, err
	}
	return Compare(before, after, tolerance), nil
}

// Side loads the runs of one side. A run counts once, even if it is named twice, through a link such as latest, or by a baseline, too.
func (load Loader) Side(refs []string) (runs []Run, err error) {
	seen := map[string]bool{}
	for _, ref := range refs {
		found, err := load(ref)
		if err != nil {
			return nil, err
		}
		for _, r := range found {
			id := fmt.Sprintf("%s/%s/%d", r.Document.Scenario, r.Document.Run, r.Document.Seed)
			if r.Document.Run == "" || !seen[id] {
				runs = append(runs, r)
			}
			seen[id] = true
		}
	}
	return runs, nil
}

// ParseTolerance reads a percentage, such as "5%" or "5 %", as a share. An empty text stands for UsualTolerance.
func ParseTolerance(text string) (float64, error) {
	if text == "" {
		return UsualTolerance, nil
	}
	number, isPercentage := strings.CutSuffix(strings.TrimSpace(text), "%")
	percent, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if err != nil || !isPercentage || !(percent >= 0 && percent <= 100) {
		return 0, errors.New("expected a percentage from 0 to 100, such as 5%")
	}
	return percent / 100, nil
}
