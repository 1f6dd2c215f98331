# docs/FOUND.md#a-received-database-that-loses-its-name describes the bug, and has the command.
version: 1
target: { snapshot-count: 5, args: { snapshot-catchup-entries: 5 } }
load: { workload: register, mix: { write: 9, read: 1 }, rate: 80/s, duration: 8s, warmup: 0s, timeout: 100ms }
faults:
  at:
    - { t: 1s, do: partition, shape: isolate, target: n2, for: 3s, provoke: true }
    - { t: 6s, do: power-loss, shape: lost-rename, target: n2, for: 100ms, provoke: true }
  overtime: 20s
