# A follower misses some writes and deletions, comes back, and is then needed because the leader dies. In the end, all members restart.
version: 1
hunt: { needs: [kill], presets: [quick-elections, frequent-snapshots], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 20, write: 70, cas: 10 }, rate: 20/s, clients: 15, duration: 7s, timeout: 1s, keys: { live: 20, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: kill, target: follower, for: 2.5s, storm: true }
    - { t: 4s, do: kill, target: leader, for: 1.5s, storm: true }
    - { t: 6s, do: kill, target: all, for: 10ms, storm: true }
