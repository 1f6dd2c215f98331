// Package compare says whether a set of runs is slower than another. One run against one says nothing: two runs of the
// same program differ too. Several against several are compared by rank.
//
// # When a metric is worse
//
// A metric counts as not worse if the whole 95 % confidence interval of its change is below the tolerance. A run counts only once, even if
// it is named several times.
//
// The result is undecided if the machine may be the reason for it:
//
//   - The sides differ in platform, number of CPUs, or CPU model. Undecided: every result about speed. Different host names alone only
//     cause a warning.
//   - Some new runs were measured on a busy machine, or aren't reliable. Undecided: a regression, unless at least three other new runs show
//     it by themselves.
//   - That is true of some base runs, but of no new run. Undecided: a pass, unless at least three other base runs lead to it by themselves.
//
// Violations and other bad outcomes are judged as in a hunt: six runs of six against none are a regression that nothing allows, and one
// against none is undecided.
//
// The result also shows what members use, names the fields in which the scenarios differ, and warns if the runs of one side differ among
// themselves.
//
// A baseline of real runs has each run's settings, and the rate, p50, p99, and p99.9 of each kind of operation. For runs with faults, it
// only has those of the phase {quiet}.
//
// # Counted work
//
// A comparison of counted work takes the difference between the two runs of each seed; if a side has a seed twice, its later run counts. A
// metric is worse if the whole 95 % interval of that difference is beyond its tolerance. With --base and without --repeat, that must hold
// for an interval 1.7 times as wide, because the runs are looked at after every pair. A change of less than 0.005 or of less than 8 bytes
// for each operation never counts. The leader and the followers only get rows of their own if they are worse and the sum isn't.
//
// For each function that it names, the result says whether the function's machine code has changed. A new value of a constant or a setting
// doesn't count as such a change, and it shows in the functions that then run more often.
package compare
