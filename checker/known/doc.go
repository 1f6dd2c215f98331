// Package known lists bugs of released etcd versions, and how to recognize them in what checks find.
//
// A finding is only set aside if nothing but the known bug causes it in these releases, and if the run had the conditions that the bug
// needs. Any other violation remains a violation. A warning then names the known bugs that it may be, including bugs that are still open.
// To be named, a bug must have the symptom of the run's first finding, and the run must have had its conditions.
package known
