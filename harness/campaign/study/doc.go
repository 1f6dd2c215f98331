// Package study is the one way from a violation to its cause, for the findings of hunts and for the command shrink.
//
// Its steps make the run smaller and more ordinary, list its requests, measure how often other seeds show it, find out what it takes, and
// search for the cause. If time is short, each step gets a share of what is left, so that the last one still has a result.
//
// "shrink" first leaves out faults, makes the load lighter, and gives settings their defaults. It then tries to reduce the load to a list
// of requests, finds out what it takes, and ends with the experiments of package explain.
package study
