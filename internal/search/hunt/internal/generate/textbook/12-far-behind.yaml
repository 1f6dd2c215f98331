# A follower misses thousands of writes. That passes the snapshot threshold of many stores that have no setting for it, and is more than
# fits into one message. The follower must catch up, and is then needed because the leader stays down.
version: 1
hunt: { needs: [kill], presets: [quick-elections] }
target: { nodes: 3 }
load:
  workload: register
  mix: { write: 100 }
  rate: 1000/s
  stages: [{ rate: 20/s }, { for: 1s, rate: 20/s }, { rate: 1000/s }, { for: 4s, rate: 1000/s }, { rate: 5/s }]
  clients: 48
  duration: 12s
  timeout: 2s
  keys: { live: 200, val-size: 0 }
faults:
  at:
    - { t: 500ms, do: kill, target: follower, for: 5s, storm: true }
    - { t: 10s, do: kill, target: leader, for: 2s, storm: true, stays: true }
