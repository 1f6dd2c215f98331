// Package leases checks leases and the keys that are attached to them.
//
// docs/CHECKING.md has the rules and limits.
//
// The rules are those of etcd's "Lease API", and of its lease/lessor.go.
package leases
