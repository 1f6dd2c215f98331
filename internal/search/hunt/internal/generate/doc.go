// Package generate makes the scenarios of a hunt.
//
// A [Space] says what scenarios can be made of: workloads, faults, and the profile of the store. Nothing here knows a store by its name.
// A [Generator] proposes candidates, and observes the results of all runs. Each has a file of its own, and a line in [All]. A [Search] asks
// package schedule which share of the search is due, and runs the best candidate of that share's generators.
//
// Most generators edit a draft, whose faults are values of package nemesis. Space.finish holds every draft to the limits of the hunt, and
// makes the scenario. That states all that it uses, so its file runs without the hunt.
package generate
