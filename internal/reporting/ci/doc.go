// Package ci writes a run for the tools of continuous integration: JUnit XML, GitHub's step summary and annotations,
// Go benchmark lines.
//
// docs/CI.md has the rules for these files.
package ci
