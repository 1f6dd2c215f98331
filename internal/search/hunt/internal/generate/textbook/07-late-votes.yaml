# A candidate only gets its votes after it has begun the next election, in which it has a rival that it can't reach.
version: 1
hunt: { weight: 2, needs: [partition, kill, disks], presets: [quick-elections], elastic: true, repeat: 5 }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 2/s, clients: 15, timeout: 4s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 500ms, do: partition, target: "leader,follower", shape: link, for: 2.2s, storm: true }
    - { t: 510ms, do: kill, target: leader, for: 1ms, storm: true }
    - { t: 600ms, do: partition, target: all, shape: one-way-in, on: candidate, for: 900ms, storm: true }
