# Figure 8 of the Raft paper. A leader collects writes while it is cut off. Its successor is cut off before it can replicate anything. The
# first leader returns, and is lost again as soon as it acknowledges a write. The second one may then overwrite what wasn't committed.
# The burst makes the first leader's tail longer than one message.
version: 1
hunt: { weight: 2, needs: [partition, disks], presets: [quick-elections], elastic: true, repeat: 4 }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 6/s, clients: 15, timeout: 4s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1.6s, do: delay, target: all, shape: 10ms..30ms, for: 2.8s, storm: true }
    - { t: 1.7s, do: partition, target: leader, shape: isolate, for: 850ms, storm: true }
    - { t: 1.8s, do: partition, target: "follower,follower", shape: isolate, on: candidate+1, for: 1.5s, storm: true }
    - { t: 2.1s, do: burst, target: leader, shape: "100", for: 200ms, storm: true }
    - { t: 2.5s, do: partition, target: leader, shape: isolate, on: acknowledged, for: 1.9s, storm: true }
