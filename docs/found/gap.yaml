# docs/FOUND.md#a-gap-in-the-log-after-a-power-cut describes the bug, and has the command.
version: 1
target: { nodes: 1, heartbeat-interval: 20ms, election-timeout: 200ms, snapshot-count: 10, args: { max-wals: 1 }, variables: { wal.SegmentSizeBytes: 16384 } }
load: { workload: register, mix: { write: 9, read: 1 }, rate: 40/s, clients: 4, duration: 2s, warmup: 0s, keys: { val-size: 6KiB } }
faults:
  last-write: 1400KiB
  at:
    - { t: 1500ms, do: kill, target: n1, for: 50ms, provoke: true }
    - { t: 1550ms, do: power-loss, shape: torn, target: n1, on: "log:purged", for: 50ms, provoke: true }
  overtime: 10s
