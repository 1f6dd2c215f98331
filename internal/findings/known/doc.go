// Package known lists bugs of released etcd versions, and how to recognize them in what checks find.
//
// docs/CHECKING.md has the rules and limits.
package known
