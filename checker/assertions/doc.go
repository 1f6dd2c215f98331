// Package assertions checks what members report about the assertions in their own code.
//
// Package antithesis reads the SDK's output, which survives even if the member is killed right after a failure. It ignores the SDK's own
// warning about a build without cgo. It drops a line that is invalid or longer than 4 MiB, and what a member reports beyond 2,000
// assertions, 200 failures, or 8 failures of one assertion. The check is then unknown.
//
// The SDK reports nothing about an assertion that never runs, so a simulation looks for assertions in the server's source code.
//
// The output has no timestamps, so a finding gives the interval in which Whitewater saw the line appear. For a member on another host, that
// is the whole life of the process. Many servers assert that their disk never fails, which is why the excuses for crashes apply. The result
// then names the assertions that could have failed again unseen.
//
// # Results
//
//   - "always" with a false condition, or "unreachable" that is reached: a violation, identified by its message and source file.
//   - "sometimes" that is never true, or "reachable" or "always" that is never reached: not a violation. The run lists it as a goal that it
//     missed, and a hunt lists the goals that all of its runs missed.
//
// Whitewater only knows of an assertion that never runs if the binary was built with Antithesis's instrumentor, or in a simulation if its
// message is a string literal.
//
// The SDK only reports the first failure in each process, so after one that is excused, later ones go unseen.
package assertions
