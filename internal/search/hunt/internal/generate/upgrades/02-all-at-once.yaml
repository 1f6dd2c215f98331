# All members start on the new build together, so no old member can make up for what the new build fails to read. They have a snapshot,
# and entries after it. A second start shows whether a conversion of the files has lasted.
version: 1
hunt: { weight: 2, presets: [quick-elections, occasional-snapshots] }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 300B | 2KiB }
faults:
  at:
    - { t: 2s, do: defrag, target: all, for: 100ms }
    - { t: 3.5s, do: upgrade, shape: at-once, target: all, for: 100ms }
    - { t: 4s | 6s, do: kill | stop, target: all, for: 100ms }
