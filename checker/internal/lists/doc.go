// Package lists checks what a cluster says about its own members and alarms, the backups that it hands out, and that requests only change
// what they name.
//
// docs/CHECKING.md has the rules and limits.
//
// The fault "remove" notices a "wrong-change", and this package only reports it.
package lists
