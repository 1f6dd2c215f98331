# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Ranges of several keys at a steady rate.
target: { nodes: 3, direct: true }
load:
  workload: ranges
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  keys: { key-size: 8, val-size: 256, key-space: 10000 }
