// Package component decides, by search on the whole store's model, what a history says of keys that belong together.
//
// A store without revisions gives no order to follow, and a range, a transaction, a range delete or a lease says more
// than single registers can: how keys stood at one moment. Keys that such a request joins are a component. Components
// share no request, so that each is an object of its own, and the history is linearizable if every one of them is
// (Herlihy and Wing, "Linearizability", 1990, theorem 1). Within one, Wing and Gong's search runs with package model's
// store as its state. Revisions are not looked at: values, presence, counts and versions decide.
//
// # The search
//
// The search uses Lowe's cache, and identifies each set of operations in it by a 128-bit hash. Revisions, if there are any, only suggest
// which operation to try first. These rules keep the search small:
//
//   - A write of unknown outcome is left out if its value was never seen. If its value was seen, the write must take effect before the first
//     read of that value returned.
//   - An operation that changes nothing is placed as soon as it fits. Otherwise, the operation that has to finish first is tried first.
//   - An operation of unknown outcome is only tried while another operation still needs its effect: a value, an absent key, or any change.
//   - A value isn't overwritten while an answer that remains to be placed shows it, unless another write can bring it back.
//   - A dead end also rules out every configuration that differs from it only by having used more operations of unknown outcome.
//   - If a single key is still too hard, operations of unknown outcome are allowed to take effect more than once. If this relaxed search
//     fails, so would the strict one.
//   - An append becomes a compare-and-swap as soon as a read shows the text that it appended to. This needs texts that can be split into
//     their values in only one way, so no value may be written twice or be a prefix of another. An append of unknown outcome
//     then needs only that text, so those that no read shows are left out, and a single list is decided without a search.
//   - A lease may expire once, at any time after its grant was called. All of its keys are deleted at that moment, and no later put can use it.
//
// # Reducing a violation
//
// Shrink reduces a violation to a few operations, and lists the steps that it takes. Each step keeps a linearizable history linearizable, so a
// violation that remains proves a violation of the whole history.
package component
