# An ordinary rolling upgrade, with whatever settings the hunt draws. Without snapshots, the new build applies the old one's whole log again.
version: 1
hunt: { weight: 1.5, presets: [quick-elections] }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 300B | 2KiB }
faults:
  at:
    - { t: 2s, do: upgrade, target: all, for: 100ms }
    - { t: 4s, do: kill, target: leader | all, for: 1s }
