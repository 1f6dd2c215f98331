package checker

import "testing"

func TestSurvival(t *testing.T) { runCases(t, "survival", checkSurvival) }
