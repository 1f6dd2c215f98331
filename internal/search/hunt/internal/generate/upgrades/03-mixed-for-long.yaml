# The cluster stays mixed without faults for longer than a member may fail its clients. Builds that replicate well may still
# fail at what they ask of each other for a client.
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
    - { t: 1.5s, do: upgrade, target: follower, for: 100ms }
