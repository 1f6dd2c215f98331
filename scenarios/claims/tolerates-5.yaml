# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A cluster of 5 members continues to work while 2 are down.
target: { nodes: 5 }
load: { workload: register, rate: 200/s, clients: 4n..4000, duration: 20s, warmup: 1s }
faults:
  at:
    - { t: 4s, do: kill, target: minority, for: 6s }
claims:
  - unavailable.max < 5s
  - checks
