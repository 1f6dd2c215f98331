# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Software transactions: read, then write if nothing has changed.
target: { nodes: 3, direct: true }
load:
  workload: stm
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  keys: { key-size: 8, val-size: 256, key-space: 10000 }
