# docs/FOUND.md#entries-that-are-acknowledged-without-a-sync describes the bug, and has the command.
version: 1
target: { heartbeat-interval: 30ms, election-timeout: 300ms }
load: { workload: register, mix: { write: 9, read: 1 }, rate: 40/s, duration: 7s, warmup: 0s }
faults:
  at:
    - { t: 1s, do: kill, target: n2, for: 1s, provoke: true }
    - { t: 1500ms, do: kill, target: n2, on: "call:only:*.wal+5", for: 1500ms, provoke: true }
    - { t: 3s, do: power-loss, target: n2, on: "call:only:*.wal+3", for: 100ms, provoke: true }
  overtime: 10s
