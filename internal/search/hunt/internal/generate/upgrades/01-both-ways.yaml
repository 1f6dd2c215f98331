# The members are upgraded one by one, and the cluster stays mixed in between. A new member needs a snapshot from an old leader, and then
# an old member one from a new leader. In the end, all members start from what the new build has written.
version: 1
hunt: { weight: 2, presets: [quick-elections, frequent-snapshots] }
target: { nodes: 3 }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 200B }
faults:
  at:
    - { t: 1.5s, do: upgrade, target: n1, for: 100ms }
    - { t: 2.5s, do: kill | partition, target: n1, for: 3s }
    - { t: 7.5s, do: upgrade, target: n2, for: 100ms }
    - { t: 8.5s, do: kill | partition, target: n3, for: 3s }
    - { t: 13.5s, do: upgrade, target: n3, for: 100ms }
    - { t: 14.5s, do: kill, target: all, for: 100ms }
