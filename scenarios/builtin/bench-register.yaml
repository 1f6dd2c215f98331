# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  The reads, writes, and compare-and-swaps of register-chaos, without faults and proxies.
target: { nodes: 3, direct: true }
load:
  workload: register
  rate: 1000/s
  arrival: constant
  clients: 64..4000
  conns: 6
  duration: 20s
  warmup: 3s
  mix: { read: 60, write: 30, cas: 10 }
