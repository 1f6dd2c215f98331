# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Puts with a watch on every member, to measure the time from put to event.
target: { nodes: 3, direct: true }
load:
  workload: watch-latency
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  keys: { key-size: 8, val-size: 256, key-space: 10000 }
