package lastwords

import (
	"regexp"
	"slices"
)

var (
	usageHeading = regexp.MustCompile(`^(?i:usage)(?: of \S+)?:`)
	// usageLine matches what follows that heading: indented text, further headings, and a pointer to more help.
	usageLine = regexp.MustCompile(`^(?:$|\s|-|[\w ]+:$|(?:Use|Try|Run|See|For more) .*help)`)
)

// withoutUsage removes the usage text that many programs print after their error, if the lines end with one.
func withoutUsage(lines []string) []string {
	at := lastIndex(lines, usageHeading.MatchString)
	isOther := func(line string) bool { return !usageLine.MatchString(line) && !isRemark(line) }
	if at <= 0 || slices.ContainsFunc(lines[at+1:], isOther) {
		return lines
	}
	return lines[:at]
}
