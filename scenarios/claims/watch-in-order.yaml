# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A watch delivers every change once and in order, whichever members are killed, paused, or partitioned.
target: { nodes: 3 }
load: { workload: watch, rate: 200/s, clients: 4n..4000, duration: 26s, warmup: 1s }
faults:
  random: [kill, pause, partition]
  interval: 5s
claims:
  - checks.watch
