// Package study is the one way from a violation to a regression test and a cause, for the findings of hunts and for the command shrink.
//
// Its steps have package reduce shrink the run and raise its failure rate, find out what the violation takes, and end with the experiments
// of package explain. If time is short, each step gets a share of what is left, so that the last one still has a result.
package study
