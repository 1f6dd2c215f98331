// Package watches checks what watch streams deliver.
//
// docs/CHECKING.md has the rules and limits.
//
// The rules are those of etcd's "Watch API guarantees", and of its tests/robustness/validate/watch.go.
package watches
