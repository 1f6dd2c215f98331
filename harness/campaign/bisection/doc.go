// Package bisection is the strategy that finds the etcd release in which a bug appeared or disappeared.
//
// It first tests the good and the bad release, and then the releases between them. A bug may show in only some runs, so it repeats each
// release until a statistical test is confident. It searches for one bug: the first violation of the bad release that matches --check and
// --finding. From then on, it only counts violations that are the same bug.
//
//   - A run with the verdict UNKNOWN counts as neither good nor bad.
//   - The search skips a release that can't be built. The result names that release if the change may be in it.
//   - The statistical test assumes that there is only one change between the two releases, and that all affected releases show the bug
//     equally often. A fix may have reached 3.4, 3.5, and 3.6 at different times.
package bisection
