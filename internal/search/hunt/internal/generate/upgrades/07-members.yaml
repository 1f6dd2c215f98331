# Changes of the members are in the old build's log, and others are made while the cluster is mixed.
version: 1
hunt: { needs: [remove], presets: [quick-elections] }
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
    - { t: 1s, do: remove, target: n3, for: 500ms }
    - { t: 3s, do: upgrade, target: n1 | majority, for: 100ms }
    - { t: 4s, do: remove, target: n1 | n2 | leader, for: 500ms }
    - { t: 6s, do: upgrade, shape: rolling | at-once, target: all, for: 100ms }
    - { t: 7.5s, do: kill, target: all, for: 100ms }
