package blame

import (
	"fmt"
	"math"
)

// Count says how many of some runs have shown an outcome.
type Count struct {
	Shown int `json:"shown"`
	Runs  int `json:"runs"`
}

// Add counts a run.
func (c *Count) Add(shown bool) {
	if c.Runs++; shown {
		c.Shown++
	}
}

// String returns "3 of 8".
func (c Count) String() string { return fmt.Sprintf("%d of %d", c.Shown, c.Runs) }

// Exceeds reports whether these runs show the outcome at least three times as often as others, with a lead that equal
// builds would have with at most the given chance.
func (c Count) Exceeds(other Count, chance float64) bool {
	return c.atLeast(3, other) && c.ChanceOfLead(other) <= chance
}

func (c Count) atLeast(times int, other Count) bool {
	return c.Shown*other.Runs >= times*other.Shown*c.Runs
}

// ChanceOfLead returns the probability that these runs get at least this many of both sides' hits, if the sides don't
// really differ (Fisher's exact test).
func (c Count) ChanceOfLead(other Count) (chance float64) {
	shown := c.Shown + other.Shown
	for n := c.Shown; n <= min(shown, c.Runs); n++ {
		chance += math.Exp(logChoose(c.Runs, n) + logChoose(other.Runs, shown-n) - logChoose(c.Runs+other.Runs, shown))
	}
	return chance
}

// ChanceOfMissing returns the probability that none of some tries shows a bug that is still there. The true rate isn't known, so this is the
// mean over all rates, weighted by how well they fit this one (Laplace's rule of succession).
func (c Count) ChanceOfMissing(tries int) float64 {
	chance := 1.0
	for i := range tries {
		chance *= float64(max(0, c.Runs-c.Shown)+1+i) / float64(c.Runs+2+i)
	}
	return chance
}

func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 { v, _ := math.Lgamma(float64(n + 1)); return v }
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

// Evidence returns the counts as a part of a sentence.
func (f Facts) Evidence() string {
	switch {
	case f.Lacks == "":
		return f.counts()
	case f.Reproduced() != f.WithIt && f.OnBase.Shown == 0:
		return fmt.Sprintf("%v runs of the change reproduce it with %s, which the base lacks, and %v without that", f.Whole, f.Lacks, f.WithIt)
	}
	return fmt.Sprintf("%s; both builds ran without %s, which the base lacks", f.counts(), f.Lacks)
}

func (f Facts) counts() string {
	switch tried := f.WithIt.Runs+f.OnBase.Runs > 0; {
	case f.baseCannot():
		return fmt.Sprintf("%v runs reproduce it with the change, and the base can't run its scenario", f.WithIt)
	case !tried && f.Usual.Shown > 0:
		return fmt.Sprintf("%v runs of earlier hunts reproduce it on the base", f.Usual)
	case !tried && f.Known:
		return "it has occurred on the base before"
	case !tried:
		return "it wasn't tried on both builds"
	case f.WithIt.Runs == 0 && f.OnBase.Shown > 0:
		return fmt.Sprintf("%v runs reproduce it on the base", f.OnBase)
	}
	text := fmt.Sprintf("%v runs reproduce it with the change, and %v without", f.WithIt, f.OnBase)
	if f.OnBase.Shown == 0 && (f.Known || f.Usual.Shown > 0) {
		text += "; it has occurred on the base in another run"
	}
	return text
}
