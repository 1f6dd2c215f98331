# docs/FOUND.md#a-log-that-goes-on-after-a-failed-write describes the bug, and has the command.
version: 1
target: { nodes: 1, heartbeat-interval: 30ms, election-timeout: 300ms, snapshot-count: 1 }
load: { workload: register, mix: { write: 9, read: 1 }, rate: 30/s, duration: 5s, warmup: 0s }
faults:
  at: [{ t: 1s, do: disk, shape: one-error, target: n1, on: "call:*.snap+3", for: 100ms, provoke: true }]
  overtime: 10s
timing: { slow: [{ function: "go.uber.org/zap/zapcore.(*lockedWriteSyncer).Sync", pause: 50ms }] }
