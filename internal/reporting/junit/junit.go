// Package junit writes JUnit XML that agrees with an exit code.
package junit

import (
	"encoding/xml"
	"fmt"
	"io"
	"slices"
)

type suites struct {
	XMLName  xml.Name `xml:"testsuites"`
	Tests    int      `xml:"tests,attr"`
	Failures int      `xml:"failures,attr"`
	Errors   int      `xml:"errors,attr"`
	Skipped  int      `xml:"skipped,attr"`
	Suites   []Suite  `xml:"testsuite"`
}

// Suite is a run or a comparison. Write sets its counts.
type Suite struct {
	Name       string     `xml:"name,attr"`
	Tests      int        `xml:"tests,attr"`
	Failures   int        `xml:"failures,attr"`
	Errors     int        `xml:"errors,attr"`
	Skipped    int        `xml:"skipped,attr"`
	Time       string     `xml:"time,attr"`
	Timestamp  string     `xml:"timestamp,attr,omitempty"`
	Properties []Property `xml:"properties>property"`
	Cases      []Case     `xml:"testcase"`
}

// Property is a fact about a suite.
type Property struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

// Case is a check, a claim, or a metric. It has passed if it has no failure and no error, and wasn't skipped.
type Case struct {
	Class   string  `xml:"classname,attr"`
	Name    string  `xml:"name,attr"`
	Time    string  `xml:"time,attr"`
	File    string  `xml:"file,attr,omitempty"`
	Failure *Reason `xml:"failure"`
	Error   *Reason `xml:"error"`
	Skipped *Reason `xml:"skipped"`
	Allowed bool    `xml:"-"` // it is only skipped because of --allow
}

// Reason says why a case didn't pass.
type Reason struct {
	Type    string `xml:"type,attr,omitempty"`
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// Excuse marks the failures and errors that don't count as skipped, because CI systems fail a job for either. Those are the ones of the
// allowed types, and all of them if the command has passed.
func (s *Suite) Excuse(passed bool, allowed []string) {
	for i := range s.Cases {
		c := &s.Cases[i]
		for _, why := range []**Reason{&c.Failure, &c.Error} {
			switch r := *why; {
			case r == nil:
			case slices.Contains(allowed, r.Type):
				c.Skipped, *why = &Reason{Message: fmt.Sprintf("allowed by --allow %s: %s", r.Type, r.Message), Text: r.Text}, nil
				c.Allowed = true
			case passed:
				c.Skipped, *why = &Reason{Message: r.Message, Text: r.Text}, nil
			}
		}
	}
}

// Count returns the numbers of cases with a failure and with an error.
func (s *Suite) Count() (failures, errors int) {
	s.Tests, s.Failures, s.Errors, s.Skipped = len(s.Cases), 0, 0, 0
	for _, c := range s.Cases {
		switch {
		case c.Failure != nil:
			s.Failures++
		case c.Error != nil:
			s.Errors++
		case c.Skipped != nil:
			s.Skipped++
		}
	}
	return s.Failures, s.Errors
}

// Write writes suites as one file. It numbers cases with the same class and name: GitLab shows only the first of those, and may hide a failure.
func Write(w io.Writer, each ...Suite) error {
	all, taken := suites{}, map[[2]string]int{}
	for _, one := range each {
		for i := range one.Cases {
			c := &one.Cases[i]
			key := [2]string{c.Class, c.Name}
			if taken[key]++; taken[key] > 1 {
				c.Name += fmt.Sprintf(" (%d)", taken[key])
			}
		}
		one.Count()
		all.Suites = append(all.Suites, one)
		all.Tests += one.Tests
		all.Failures += one.Failures
		all.Errors += one.Errors
		all.Skipped += one.Skipped
	}
	data, err := xml.MarshalIndent(all, "", "  ")
	if err != nil {
		return fmt.Errorf("encode JUnit XML: %w", err)
	}
	_, err = io.WriteString(w, xml.Header+string(data)+"\n")
	return err
}
