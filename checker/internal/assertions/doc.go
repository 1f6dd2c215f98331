// Package assertions checks what members report about the assertions in their own code.
//
// docs/CHECKING.md has the rules and limits.
//
// Package antithesis reads the SDK's output. It ignores the SDK's own warning about a build without cgo.
//
// The SDK reports nothing about an assertion that never runs, so a simulation looks for assertions in the server's source code.
package assertions
