# All members lose power right after a write was acknowledged. The leader and one follower have slow disks, so that a sync which nobody
# has waited for is still under way. The same then happens with slow disks in both followers.
version: 1
hunt: { needs: [power-loss], presets: [quick-elections], elastic: true, repeat: 3 }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 2/s, clients: 15, timeout: 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1s, do: disk, target: "leader,follower", shape: slow=150ms, for: 800ms, storm: true }
    - { t: 1.15s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 2.8s, do: disk, target: "follower,follower", shape: slow=150ms, for: 800ms, storm: true }
    - { t: 2.95s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
