// Package html writes the report: one page that needs no network, no server and no script to be read.
//
// # Sections
//
// The first screen shows what was tested, the verdict, the checks and claims, and the speed. Then comes a chart of the throughput with the
// faults as bands, or, after a simulated violation, a timeline.
//
//   - What happened, after a simulated violation: the timeline, the story, and the members' logs.
//   - Cause, after experiments: each claim with its evidence, stacks, source lines, and a plot of how likely the violation was over time.
//   - Counterexample, after a violation: the operations that prove it, on a time axis. Long answers are cut to the key-value pairs that
//     matter.
//   - Claims: each value with its 95 % confidence interval, and a bar that compares the interval with the limit.
//   - Work, after "bench --simulate": the work for each operation, with flame graphs. Such a report has no rates or latencies.
//   - Checks: the result of each check that had something to judge.
//   - Over time: a heat map of latencies, and a lane for each member. These charts zoom together.
//   - Faults: the evidence that each fault took effect, and how long it took until the store had a leader, accepted a write, and reached
//     its old rate.
//   - Percentiles: curves and a table, with and without faults, from the planned start and from sending.
//   - Latency by member: p50 and p99 of each member, with and without faults.
//   - Outcomes: all operations by outcome and reason, with the first and the last example of each.
//   - Cluster: restarts, terms, and crashes. For each election, it shows who asked for votes, who gave them, and when.
//   - Fidelity: whether the latencies are reliable. If a value is beyond its limit, claims about latencies are inconclusive.
//   - Reproduce, Files, Glossary: the command, the scenario, the machine, the run's files, and the terms of the page.
//
// Recorded text isn't translated into Chinese: keys, values, requests, answers, names of faults, and log lines. The run's other files are
// always in English.
//
// The page of a comparison ("whitewater compare --html") shows the claims about the difference, a row for each metric with a dot for each
// run, and the percentile curves of both sides. For counted work, it shows the functions that account for each change instead of the
// curves.
package html
