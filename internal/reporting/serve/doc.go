// Package serve shows a directory of runs in a browser: each run with its report and files, the hunts, matrices, and comparisons,
// and the run that is under way. It also serves a run's metrics while it goes on.
//
// docs/reference/serve.md lists the routes.
//
// It only reads. It is meant for one person on one machine: it listens on loopback by default, has no
// accounts, and answers no page of another site (see guard).
package serve
