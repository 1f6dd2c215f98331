// Package hunt is the strategy that runs generated scenarios, and reduces their violations to a list of distinct findings.
//
// It has the loop, the findings, and the stored state. The rest is in other packages, none of which knows about a hunt:
//
//   - internal/generate has the generators, which propose scenarios and observe their results.
//   - internal/schedule decides which of those runs next.
//   - internal/corpus keeps the scenarios that have reached rare code.
//   - Package study takes each finding through the reducer and the experiments, to a regression test and a cause.
package hunt
