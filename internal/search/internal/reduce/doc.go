// Package reduce shrinks a failing test case, and makes it fail reliably.
//
// A [Reducer] owns the best case so far, the predicate that recognizes its failure, the budget, and the attempts that each candidate gets.
// The passes in passes.go only propose candidates. That table and the one of forms are the only places that tell scenarios, storms,
// request lists, and test programs apart.
//
// # Two policies
//
// Most passes propose one candidate after the other, and each is retried with a few seeds. Any change to a storm gives it another course,
// so a single run says little about a candidate. Its passes therefore draw another candidate for each run instead.
//
// # Reproducibility
//
// A candidate that fails once may have been lucky. If the best case is known to fail often, a candidate must fail with a second seed, too.
// In the end, the reducer measures the failure rate with fresh seeds. If that is low, it varies the timing of the faults, ties them to
// events and roles, and repeats them in several rounds.
//
// # Request lists
//
// To replace the load with a list of requests, the reducer starts from the writes that the violation is about, and adds more of the run's
// requests if those writes alone don't fail. It then removes requests, steps of transactions, options, and members. That takes 40 to 80
// short runs. If no list of at most 50 requests fails, or if only the scenario fails with other seeds, the scenario stays as it was.
package reduce
