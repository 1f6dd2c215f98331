// Package documented holds the Go names that the manual shows. Programs may rely on them, as docs/COMPATIBILITY.md promises.
//
// Its test doesn't compile, or fails, if one of them is removed or a function's signature changes. Add a name to it when the manual begins
// to show that name.
package documented
