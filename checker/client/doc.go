// Package client checks the client program that sent the load, so that the store is not blamed for its mistakes.
//
// The other checks judge the store by the requests that it really received; see [Asked].
//
// A write was "repeated" if the members' logs have it as separate requests, or if its value was written several times. A program may send a
// put as a transaction, and may retry that transaction if its conditions weren't met. An answer is the program's own if nothing was sent or
// received between its call and its return.
//
// # Findings
//
//   - "protocol": the program exited by itself, stopped reading requests, or wrote a line that isn't an answer.
//   - "extra-answer": the program answered a request twice, or one that it never got.
//   - "repeated": the program sent a write more than once. With --evidence=false, this isn't noticed.
//   - "own-answer": the program gave a wrong answer without asking the store, for example from a cache.
//   - "not-failed": the program reported that a write had failed, but its value was seen later.
//   - "made-up": the program returned a value that no operation wrote and no log contains.
package client
