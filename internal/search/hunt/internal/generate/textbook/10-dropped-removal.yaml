# A leader is cut off just before it is asked to remove a member, so its successor overwrites that change. The old leader must forget it,
# also after a restart.
version: 1
hunt: { needs: [partition, kill, remove, target-file], presets: [quick-elections], elastic: true }
target: { nodes: 3 | 3 | 5 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 4/s, clients: 15, timeout: 2s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 900ms, do: partition, target: leader, shape: isolate, on: "change:removing", for: 2.5s, storm: true }
    - { t: 1s, do: remove, target: follower, shape: voter, for: 100ms, storm: true }
    - { t: 4.5s, do: kill, target: all, for: 10ms, storm: true }
    - { t: 5s, do: checkpoint, for: 100ms, storm: true }
