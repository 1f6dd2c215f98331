version: 1
name: defaults
expect: pass
seed: 0
target:
  name: etcd
  nodes: 3
  heartbeat-interval: 0s
  election-timeout: 0s
  snapshot-count: 0
  vary: false
  tls: false
  unsafe-no-fsync: false
  assertions: false
  net: false
  direct: false
load:
  workload: [register]
  rate: 500/s
  arrival: poisson
  clients: 4n..4000
  conns: 0
  duration: 30s
  warmup: 2s
  total: 0
  timeout: 5s
  consistency: l
  keys:
    live: 0
    ops-per-key: 0
    key-size: 0
    val-size: 0
    key-space: 0
    sequential: false
  ttl: 0s
  hold: 0s
  limit: 0
  rw-ratio: 0
  txn-ops: 0
faults:
  random: []
  beside: []
  interval: 5s
  hold: 0s
  gap: 0s
  overtime: 0s
checks: []
checker:
  timeout: 1m
  memory: 4GiB
  strict: false
  lifetimes: false
  power-cuts: false
  evidence: true
abort:
  grace: 0s
  claims: false
