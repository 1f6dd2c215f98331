package arch

import (
	"go/ast"
	"regexp"
	"slices"
)

var (
	// sentences are the fields and methods that have a message for people. A method Error is one, too.
	sentences = []string{"Why", "Reason", "Title", "Environment"}
	// parsing matches the functions of strings and regexp that take a text apart, or decide by it.
	parsing = regexp.MustCompile(`^(Contains|Has(Prefix|Suffix)|Cut|(Last)?Index|Split|Match|Find)`)
)

// messageReaders are the files and directories that may parse messages, with the reason.
var messageReaders = map[string]string{
	"internal/findings/symptom/stored.go":   "it reads hunts that were stored without identities",
	"internal/search/hunt/finding.go":       "it derives a file name from a title",
	"internal/reporting/terminal/result.go": "it doesn't print a sentence twice",
	"nemesis/run.go":                        "drivers in other modules may only have the text of history.WrongChange",

	"cluster/etcd":                        "etcd's errors",
	"internal/stores/target/order.go":     "Go's errors, which other hosts send as text",
	"cmd/whitewater/internal/existing":    "etcd's errors",
	"cmd/whitewater/root.go":              "pflag's errors",
	"cmd/whitewater/serieshints.go":       "pflag's errors",
	"internal/simulation/choose.go":       "the go command's errors",
	"internal/machine/budget/shortage.go": "a shell's errors",
	"internal/machine/probes/diagnose.go": "the errors of system tools",
	"internal/stores/dialer/tls.go":       "the errors of crypto/tls",
}

// messages keeps code from parsing our own messages, so that rewording one can't change a decision. Splitting it into lines only serves to
// show it.
func messages(s *source) (found []string) {
	if s.test {
		return nil
	}
	for reader := range messageReaders {
		if below(s.path, reader) {
			return nil
		}
	}
	for n := range ast.Preorder(s.file) {
		call, isCall := n.(*ast.CallExpr)
		if !isCall || !parsing.MatchString(nameOf(call.Fun)) || len(call.Args) == 0 || !isMessage(call.Args[0]) {
			continue
		}
		if intoLines := len(call.Args) == 2 && literal(call.Args[1]) == `\n`; !intoLines {
			found = append(found, s.at(n.Pos(), "a message is parsed: carry a value, or list the file in messageReaders if the text isn't ours"))
		}
	}
	return found
}

func isMessage(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.SelectorExpr:
		return slices.Contains(sentences, e.Sel.Name)
	case *ast.CallExpr:
		return nameOf(e.Fun) == "Error" || isMessage(e.Fun) || callsInto(e, "strings") && slices.ContainsFunc(e.Args, isMessage)
	}
	return false
}
