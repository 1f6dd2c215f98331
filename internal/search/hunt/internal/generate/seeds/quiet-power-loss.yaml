# A member catches up while there are no requests, and loses power when they begin again. Under load, the sync of the next write
# would make up for any that the member has left out. Requests only begin once the member has lost its leader, because earlier ones
# would wait in its links, and be written when it is back.
version: 1
hunt: { weight: 3, needs: [partition, power-loss], presets: [no-idle-writes], fall-behind: true, elastic: true }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
load:
  workload: register
  mix: { write: 90, read: 10 }
  timeout: 100ms
  rate: 80/s
  stages: [{ rate: 0 }, { for: 4.5s, rate: 0 }, { rate: 80/s }, { for: 1.5s, rate: 80/s }, { rate: 0 }, { for: 5.1s, rate: 0 }, { rate: 40/s }]
faults:
  at:
    - { t: 500ms, do: partition, target: n2, for: 7.5s }
    - { t: 11s, do: power-loss, target: n2, for: 100ms }
