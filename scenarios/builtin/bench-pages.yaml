# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Pages of a long list at a steady rate.
target: { nodes: 3, direct: true }
load:
  workload: pages
  rate: 100/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  limit: 100
  keys: { key-size: 8, val-size: 256, key-space: 2000 }
