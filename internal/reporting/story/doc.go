// Package story says what led to a violation in a simulated run: as a few steps, and as a timeline.
//
// docs/RESULTS.md and docs/REPORT.md say what each of them shows.
//
// Both are made from the history, the recorded traffic, the members' logs, and the results of experiments. They only state what these show, in order
// of time. That one step follows another doesn't mean that it was caused by it: only package cause draws such conclusions.
//
// A story keeps the incorrect operation or watch, and then prefers events that happened shortly before the first symptom, or that affected the
// member at fault. A storm has hundreds of faults, so its story only keeps those near the proof's requests, and adds the leaders of that time
// and log lines about votes and dropped entries.
package story
