# Most members have the new build for as long as in mixed-for-long, so that it may lead an old member.
version: 1
hunt: { presets: [quick-elections] }
target: { nodes: 3 }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 30/s
  stages: [{ for: 1.5s, rate: 30/s }, { rate: 6/s }]
  clients: 15
  duration: 45s
  timeout: 2s
  keys: { live: 10, ops-per-key: 8, val-size: 0 }
faults:
  at:
    - { t: 1.5s, do: upgrade, target: majority, for: 100ms }
