# An operator gives up after the first members, with whatever settings the hunt draws. A new member has led by then.
version: 1
hunt: { needs: [downgrade], presets: [quick-elections] }
target: { nodes: 3 }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 300B | 2KiB }
faults:
  at:
    - { t: 1.5s, do: upgrade, target: majority | all, for: 100ms }
    - { t: 2.5s, do: kill, target: leader, for: 1.5s }
    - { t: 5s, do: downgrade, shape: rolling | at-once, target: all, for: 100ms }
    - { t: 6.5s, do: kill, target: all, for: 100ms }
