// Package certificate orders operations by the store's own revisions, and checks such an order.
//
// A store that numbers its writes says with every answer where the operation stands in its history. That order needs
// no search: it is replayed once, in O(n log n), and either explains every answer and agrees with real time, which makes
// it a certificate of strict serializability that a Verifier checks again with other code; or one answer differs, which is
// found with the operations that show it. Operations of unknown outcome are placed by what was seen of them.
//
// The idea is that of Emme's "expected serialization order" (Clark et al., EuroSys 2024), and of Chronos (ICDE 2025).
//
// # Operations of unknown outcome
//
//   - A revision that no answer claims is looked up in the watches of all keys, and in every key-value that was read. The operation that
//     asked for exactly that change is placed there.
//   - If several operations fit, such as two deletes of one key, they are matched to revisions so that no operation is used twice (Kuhn's
//     augmenting paths).
//   - An operation without a visible effect is assumed not to have happened, which is always allowed.
//   - A revision that deletes the keys of one lease is that lease's expiry or revocation. The store itself writes the keys of locks and
//     elections. A key that no operation names belongs to another client.
//   - If only a part of a revision was seen, and several operations with different effects could have made it, the order stays incomplete.
//   - If nothing is known about a revision, there is no certificate.
package certificate
