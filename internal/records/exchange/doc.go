// Package exchange reads histories that other tools recorded and writes Whitewater's for them: Jepsen's history.edn and
// history.txt, Jepsen's log lines, elle-cli's JSON, Porcupine's key-value logs, the reports of etcd's robustness tests,
// and CSV.
//
// docs/EXCHANGE.md has the rules.
//
// Reading takes three steps, each of which knows nothing of the others. A format turns a file into events. The events of
// a process are paired into operations. Then the operations' functions and values show what they are about (a register, a
// list, a set, a counter, …), and each is put into the words of package history. Another format is one new file with a
// value in formats.
package exchange
