// Package check is what all checks share, and all that they may touch beside the history: a Window that moves through a history piece by
// piece, the Chronicle of the store's changes, and the Findings in which a check files what it has found.
//
// A check is either a Follower, which takes the history step by step in bounded memory, or a Func of the whole history. The packages with
// the checks don't import each other.
//
// # Reading a history in pieces
//
// The first pass over a history's file collects its outline: everything but the operations. It also notes the earliest call in each block of
// the file, so that the second pass can deliver operations in the order of their calls, however they were written. A run that was just
// recorded has noted these times already, so its first pass skips long stretches of operations. A history in memory is a single piece.
//
// A piece is judged once every operation that was called before the piece's last return has been read. The Window holds what checks share:
//
//   - The order of operations. No operation in flight can get a revision below one that had been returned before its call. So the revisions
//     up to there are complete, and are sorted, replayed, verified, and forgotten. A write of unknown outcome is kept until its effect is seen.
//     If nothing shows the first revision, the store didn't start empty. There is no order then, and the search decides.
//   - The Chronicle of changes by key and revision, for the last 8,000 or so writes. Of older changes, it keeps the last one of each key. It
//     remembers at least the last 16,000 deleted keys.
//   - The members' replays, which are watches of all keys from revision 1. They come last in the file, but are read alongside the load, so that
//     each change is compared while the Chronicle still has it.
//
// If a check needs a revision that was forgotten, and has found no violation, the history is read again, and the Window keeps that revision
// until it is needed. The operations of a counterexample are read from the file again, too.
//
// When sources disagree about a change, only the first two are reported. In pieces, a replay is read before the final reads, so "watch" may
// report a wrong value that only "revisions" reports for a whole history.
//
// # Sources that disagree
//
// No source is trusted alone. Clients, watches, and the members' files all show what a key contained at a revision. If they disagree, that
// is a violation, and the remaining checks use the version that most sources show.
package check
