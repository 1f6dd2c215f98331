# docs/FOUND.md#a-new-segment-that-loses-its-name describes the bug, and has the command.
version: 1
target: { nodes: 1, heartbeat-interval: 30ms, election-timeout: 300ms, variables: { wal.SegmentSizeBytes: 102400 } }
load: { workload: register, mix: { write: 9, read: 1 }, rate: 40/s, clients: 4, duration: 6s, warmup: 0s, keys: { val-size: 1KiB } }
faults:
  last-write: 1400KiB
  at:
    - { t: 2s, do: kill, target: n1, on: "call:name:*-*.wal+1", for: 100ms, provoke: true }
    - { t: 3500ms, do: power-loss, shape: lost-rename, target: n1, for: 100ms, provoke: true }
  overtime: 10s
