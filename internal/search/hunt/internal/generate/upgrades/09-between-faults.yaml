# The old build's files have been through a crash, and any faults strike while the upgrade is half done, and just after it.
version: 1
hunt: { weight: 2, presets: [quick-elections] }
target: { nodes: 3 | 3 | 5 }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 300B | 2KiB }
faults:
  at:
    - { t: 1.5s, do: kill | power-loss | any, for: 500ms }
    - { t: 2.1s, do: upgrade, target: leader | one | majority, for: 100ms }
    - { t: 3s, do: any, for: 1.5s }
    - { t: 5.5s, do: move-leader | any, for: 500ms }
    - { t: 7s, do: upgrade, shape: rolling | at-once, target: all, for: 100ms }
    - { t: 7.2s, do: power-loss | kill, target: all | one, for: 100ms }
