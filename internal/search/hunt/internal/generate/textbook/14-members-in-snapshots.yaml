# The leader removes itself, and joins again by way of a snapshot. All members then restart twice, with new snapshots in between. Each
# snapshot must pass on the membership, although the log no longer has the changes.
version: 1
hunt: { needs: [kill, remove, target-file], presets: [quick-elections, frequent-snapshots], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 20, write: 70, cas: 10 }, rate: 25/s, clients: 15, timeout: 1s, keys: { live: 20, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: remove, target: leader, shape: learner | voter, for: 2s, storm: true }
    - { t: 4s, do: checkpoint, for: 100ms, storm: true }
    - { t: 5.5s, do: kill, target: all, for: 10ms, storm: true }
    - { t: 8.5s, do: kill, target: all, for: 10ms, storm: true }
    - { t: 9s, do: checkpoint, for: 100ms, storm: true }
