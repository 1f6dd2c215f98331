# All members lose power right after a write was acknowledged. Two of them have slow disks, so that a sync which nobody has waited for
# is still under way.
version: 1
hunt: { needs: [power-loss], presets: [quick-elections], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 2/s, clients: 15, duration: 10s, timeout: 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 500ms, do: disk, target: "n1,n2", shape: slow=150ms, for: 9s, storm: true }
    - { t: 1s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 2.6s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 4.2s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 5.8s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 7.4s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
    - { t: 9s, do: power-loss, target: all, shape: plain, on: acknowledged, for: 10ms, storm: true }
