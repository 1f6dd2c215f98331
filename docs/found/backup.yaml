# docs/FOUND.md#a-crash-on-a-backup-during-a-snapshot describes the bug, and has the command.
version: 1
target: { heartbeat-interval: 50ms, election-timeout: 500ms, snapshot-count: 5, args: { snapshot-catchup-entries: 5 } }
load: { workload: api, mix: { put: 40, maintain: 160 }, rate: 400/s, clients: 24, duration: 3s, warmup: 0s, timeout: 1s }
faults:
  at: [{ t: 1s, do: lose, shape: appends, target: follower, for: 1s }]
timing: { slow: [{ function: "go.etcd.io/etcd/server/v3/storage/backend.(*backend).Snapshot", pause: 300ms }] }
