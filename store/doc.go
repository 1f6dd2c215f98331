// Package store keeps runs as folders: written as a run goes, so that whatever happens to the harness leaves a run that
// can be judged; found, listed and pruned afterwards.
//
//	runs/latest -> register-chaos/20261122T061500Z-7f3a   the newest that finished; runs/current: the newest that began
//	runs/register-chaos/20261122T061500Z-7f3a/
//	  history.jsonl.zst   everything recorded: in zstd frames of whole lines
//	  faults.jsonl        its faults, and events.jsonl what members said of themselves, to be read by people
//	  owned.json          what the run put on the machine, a line each, written before use
//	  MANIFEST            the SHA-256 of every file, written by Finish: "sha256sum -c MANIFEST" checks it
//
// Each scenario also has links "latest" and "current" of its own. The history has a frame for each second, so after a kill -9, at most the
// last second is missing.
//
// Whitewater holds a lock (flock) on the history while the run lasts. So if a history is unlocked and has no "MANIFEST", its run was
// killed. Whitewater reads as much of such a history as it can. The verdict then says where the run was cut off, and is never a pass. Any
// other damage to the file is an error.
package store
