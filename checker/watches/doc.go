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
package watches
