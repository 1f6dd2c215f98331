# The leader is cut off while replies are on their way to it, and gets them just after its successor has committed a write. Those replies
# must not confirm the reads that have waited at the old leader.
version: 1
hunt: { weight: 2, needs: [partition], presets: [quick-elections], elastic: true, repeat: 6 }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 10/s, clients: 15, timeout: 4s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 400ms, do: delay, target: all, shape: 10ms..30ms, for: 1.6s, storm: true }
    - { t: 700ms, do: partition, target: leader, shape: isolate, for: 1.1s, storm: true }
