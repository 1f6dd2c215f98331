// Package judge checks a recorded run and writes its reports, right after the run or later from its folder.
//
// The harness inside a simulation only records. It is built with the tag whitewater_noreports, which leaves out the files that judge, and
// with them the summary, the reports, and the pages.
package judge
