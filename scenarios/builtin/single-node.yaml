# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  One member that is killed and paused. No other member can take over, so the store must come back with all data.
target: { nodes: 1, snapshot-count: 1000 }
load:
  workload: register
  rate: 500/s
  clients: 12n..4000
  duration: 20s
  warmup: 1s
  keys: { live: 8, ops-per-key: 400 }
faults:
  random: [kill, pause]
  interval: 5s
  hold: 1s..2s
