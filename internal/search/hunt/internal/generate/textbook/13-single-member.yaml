# A single member loses power right after it has acknowledged a write. It commits entries without any message, so nothing but its own
# slow sync can hold back the response.
version: 1
hunt: { needs: [power-loss], presets: [quick-elections], elastic: true, repeat: 3 }
target: { nodes: 1 }
load: { workload: register, mix: { read: 30, write: 50, cas: 20 }, rate: 8/s, clients: 5, timeout: 1s, keys: { live: 3, val-size: 0 } }
faults:
  at:
    - { t: 1.5s, do: disk, target: n1, shape: slow=100ms, for: 800ms, storm: true }
    - { t: 1.65s, do: power-loss, target: n1, shape: plain, on: acknowledged, for: 10ms, storm: true }
