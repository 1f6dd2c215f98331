// Package shrink makes a run smaller, as long as it still shows the same bug: its faults, its load, its settings, and in the end its requests.
//
// # Lists of requests
//
// To replace the load with a list of requests, shrinking starts from the writes that the violation is about, and adds more of the run's
// requests if those writes alone don't show the violation. It then leaves out requests, steps of transactions, options, and members. That
// takes 40 to 80 short runs. If no list of at most 50 requests shows the violation, or if only the scenario shows it with other seeds, the
// scenario stays as it was.
package shrink
