// Package checker judges histories. It has the catalog of checks and runs them; the checks themselves are in the packages below it, one for
// each subject, over the shared package check.
//
// docs/CHECKING.md has the rules and limits.
//
// As many checks run at once as there are CPUs. The memory limit applies to the whole process. So if a check of a whole history reaches it
// while others are running, that check runs again alone. While more than half of the limit is in use, only one check runs at a time.
//
// The first findings of each kind come with the few operations that prove them, and show what the cluster was doing. The rest are counted.
//
// [Online] checks answers during a run, and decides nothing.
//
// # Memory
//
// "go test ./checker/internal/txn -run '^$' -bench Check" measures the memory that the check "transactions" needs.
//
// # Adding a check
//
// docs/maintainers/RECIPES.md#a-checker has the steps.
package checker
