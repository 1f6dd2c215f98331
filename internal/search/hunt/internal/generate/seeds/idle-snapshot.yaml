# A member misses many writes, gets a snapshot while the cluster is idle, and loses power about 0.5 to 2 s later. A file system
# may not have saved the snapshot's name by then. Any write would change that, so Whitewater adds none of its own. Most
# writes come late, because the member may have been the leader.
version: 1
hunt: { weight: 3, needs: [power-loss], presets: [no-idle-writes], fall-behind: true }
target: { nodes: 3 }
load:
  workload: register
  mix: { write: 97, read: 3 }
  timeout: 300ms
  rate: 4/s
  stages: [{ for: 2.5s, rate: 4/s }, { rate: 60/s }, { for: 3s, rate: 60/s }, { rate: 0 }, { for: 2s, rate: 0 }, { rate: 20/s }]
faults:
  probes: false
  at:
    - { t: 1s, do: kill | stop, target: n2, for: 5s }
    - { t: 6.6s | 7s, do: power-loss, target: n2, for: 1s }
