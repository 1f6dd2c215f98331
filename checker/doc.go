// Package checker judges histories. It has the catalog of checks and runs them; the checks themselves are in the packages below it, one for
// each subject, over the shared package check.
//
// As many checks run at once as there are CPUs. The memory limit applies to the whole process. So if a check of a whole history reaches it
// while others are running, that check runs again alone. While more than half of the limit is in use, only one check runs at a time.
//
// # Memory
//
// Most checks only need memory for the keys that exist, the open watches, and the operations without an answer. They keep up to three
// copies of each key's value. A check that reaches the limit, or two thirds of what the machine or container has left, is unknown, and the
// others keep their verdicts.
//
// # During a run
//
// [Online] decides nothing. If it has found a violation and the checks after the run pass, Whitewater has a bug, and exits with code 70.
//
// # Other clients
//
// If a member's log shows that another client wrote one of the load's keys, the violations of all checks of answers become unknown. The
// checks "raft", "hashes", and "leader-terms" don't depend on answers, and keep their verdicts. A simulation has no other clients, so an
// unexplained value is always a violation there.
package checker
