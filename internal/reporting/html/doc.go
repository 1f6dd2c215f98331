// Package html writes the report: one page that needs no network, no server and no script to be read.
//
// docs/REPORT.md says how to read it.
package html
