// Package serve shows the store of runs in a browser: the list of them, each with its report and files, comparisons,
// and the run that is under way. It also serves a run's metrics while it goes on.
//
// It only reads. It is meant for one person on one machine: it listens on loopback by default, has no
// accounts, and answers no page of another site (see guard).
//
// # Pages
//
//   - "/": the runs, newest first, 50 per page. They can be filtered by scenario, by verdict, and by words in the ID, seed, target, or
//     reason.
//   - "/runs/SCENARIO/ID/": the report of a run, its files with Markdown rendered, and a zip file of everything.
//   - "/runs/SCENARIO/ID/live": answers, latency, members, and faults for each second, updated during the run.
//   - "/live": the live page of the current run, or of the next one that starts.
//   - "/compare": what "whitewater compare" shows, for the runs that are marked as base and new in the list.
//
// Programs can read "/api/runs" (with the same filters), "/api/runs/SCENARIO/ID", "/api/runs/SCENARIO/ID/live?since=SECOND", and
// "/api/live".
//
// Live pages read the run's directory, so they don't slow the run down. They show the last hour, and the report shows the whole run.
//
// The language button switches all pages, including the reports in them. A report from an older version of Whitewater has its own button
// until it is written again with "whitewater report".
//
// # Security
//
// The server refuses requests for other host names, so that a website can't read runs by pointing its own name at this machine.
//
// File names and symbolic links never lead out of a run's directory. Scripts in a run's files can draw their own page, but can't access
// anything else.
package serve
