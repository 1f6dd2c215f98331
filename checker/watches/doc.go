// Package watches checks what watch streams deliver.
//
// The rules are those of etcd's "Watch API guarantees", and of its tests/robustness/validate/watch.go.
//
//   - A watch is only "unreliable" if another watch, an acknowledged write, or a read proves that the missing change happened.
//   - The response that confirms the creation of a watch isn't a progress notification.
//   - A previous key-value may be missing if it may have been compacted.
//   - At the end of a run, watches get 10 s to catch up, so a slow machine doesn't make them "silent".
//   - etcd accepts a few transactions that both put and delete the same key. A watch may then deliver both changes or only the last, and
//     the excuse "put-and-deleted" covers that key at that revision.
//
// After the load, the harness opens a watch of all keys on each member, which replays the store's changes. To provoke bugs during the load,
// clients request 20 progress notifications per second, and keep opening watches at the oldest revision that a compaction has left.
//
// # Findings
//
//   - "unordered": an event came after one with a higher revision.
//   - "duplicate": the same change came twice.
//   - "unreliable": the watch skipped a change between its start revision and its last event or progress notification.
//   - "not-atomic": the events of one revision were split over two responses that aren't marked as fragments.
//   - "behind-bookmark": an event came after a progress notification had promised that its revision was already delivered.
//   - "bookmark-went-back": a progress notification has a lower revision than the watch had already reached.
//   - "before-start": an event is older than the requested start revision.
//   - "filter": an event doesn't match the watch's filter.
//   - "from-the-future": an event is newer than the revision of its response, or arrived before its write was sent.
//   - "wrong-version": an event has the wrong version of its key.
//   - "wrong-previous", "no-previous": an event's previous key-value is wrong, or missing.
//   - "contradiction": two sources (watches, answers, or logs) show different changes of a key at the same revision.
//   - "silent": a watch stayed open for 5 s after all faults were healed, but didn't deliver a change that another watch on the same member
//     did.
//   - "wrongly-compacted": the store canceled a watch as compacted, although the store wasn't compacted that far, or the watch started at
//     that revision or had already passed it (one exception).
//
// If a member's replay stops before an acknowledged write, the check is unknown.
package watches
