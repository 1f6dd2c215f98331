// Package checker judges histories. It has the catalog of checks and runs them; the checks themselves are in the packages below it, one for
// each subject, over the shared package check.
//
// As many checks run at once as there are CPUs. The memory limit applies to the whole process. So if a check of a whole history reaches it
// while others are running, that check runs again alone. While more than half of the limit is in use, only one check runs at a time.
//
// The first findings of each kind come with the few operations that prove them, and show what the cluster was doing. The rest are counted.
//
// # Memory
//
// Most checks only need memory for the keys that exist, the open watches, and the operations without an answer. They keep up to three
// copies of each key's value. A check that reaches the limit, or two thirds of what the machine or container has left, is unknown, and the
// others keep their verdicts.
//
// These checks need memory that grows with the run:
//
//   - "raft": 27 bytes for each entry in the logs of a cluster of three members.
//   - "transactions": 300 to 400 bytes for each transaction, and one copy of each value ("go test ./checker/txn -run '^$' -bench Check").
//   - "bank", "set", "auth", "objects", "power-cuts", "client": the whole history, at about 3 KB per operation, but only if the history has
//     something for the check to judge.
//   - "linearizable", without usable revisions: a key's operations until the load stops using the key; the whole history if ranges or
//     leases span several keys.
//
// Further limits:
//
//   - --checker-timeout applies to each piece of the history, and to each search for an order of operations, but not to reading the file.
//   - With a client program, or load generators with their own clocks, a wrong answer is only a violation if the whole history fits in
//     memory. Otherwise, it is unknown.
//   - Histories in the text format, and those of other tools, are always read into memory as a whole.
//
// # During a run
//
// [Online] decides nothing. If it has found a violation and the checks after the run pass, Whitewater has a bug, and exits with code 70.
//
// The early check doesn't run for benchmarks, for stores without revisions, or if the check "linearizable" is off. It stops with a message
// if it falls 16 seconds behind the load, or if another client changes the store.
//
// # Other clients
//
// If a member's log shows that another client wrote one of the load's keys, the violations of all checks of answers become unknown. The
// checks "raft", "hashes", and "leader-terms" don't depend on answers, and keep their verdicts. A simulation has no other clients, so an
// unexplained value is always a violation there.
//
// Without the logs (with --evidence=false or --endpoints), a value of another client looks as if the store made it up, and is a violation.
//
// # What a history should have
//
// The checks find the most bugs if:
//
//   - every write has a unique value, and every answer includes its revision;
//   - a transaction whose conditions fail reads the keys that it compared;
//   - a watch of all keys runs for the whole test;
//   - at the end, each member replays all of its changes to a watch, and every key is read through each member.
//
// # Adding a check
//
// docs/EXTENDING.md has an example. To test and document a new check:
//
//  1. Put small histories that pass and that fail into "checker/testdata/NAME.txt". Write each as text after a line "== title". Run them
//     with one line in "checker/core_test.go": func TestIdentity(t *testing.T) { runCases(t, "identity", checkIdentity) }.
//  2. The package "checker/generate" has mutations, which plant a known bug in a valid history. The tests require that each is caught. If
//     no mutation breaks your rule, add one.
//  3. Give each kind of finding a title in "checker/anomalies_list.go". In "checker/empty_test.go", add a case that shows that the checker
//     doesn't pass when its evidence is missing.
//  4. Reports are also available in Chinese. "go test ./reports/html/chinese" lists the sentences that have no translation yet. Add them to
//     "reports/html/chinese/checks.txt". If you don't write Chinese, repeat the English sentence there, with "$1" for the first value.
//  5. Describe the check for users in docs/CHECKING.md, and how it decides in its package's "doc.go".
package checker
