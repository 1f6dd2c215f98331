# A member needs a snapshot. The first connections to it are held, so that one copy arrives long after the leader has sent another one.
version: 1
hunt: { needs: [kill, hold-connection], presets: [quick-elections, frequent-snapshots], elastic: true }
target: { nodes: 3 }
load: { workload: register, mix: { read: 10, write: 80, cas: 10 }, rate: 20/s, clients: 15, timeout: 1s, keys: { live: 20, val-size: 0 } }
faults:
  at:
    - { t: 500ms, do: kill, target: n3, for: 2.5s, storm: true }
    - { t: 3.15s, do: hold-connection, target: n3, shape: in, for: 2.3s, storm: true }
    - { t: 3.3s, do: hold-connection, target: n3, shape: in, for: 2.3s, storm: true }
