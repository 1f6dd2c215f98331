# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Without a majority, no write is acknowledged. When there is a majority again, all data is still there.
target: { nodes: 3 }
load: { workload: register, rate: 200/s, clients: 4n..4000, duration: 22s, warmup: 1s }
faults:
  at:
    - { t: 4s, do: kill, target: majority, for: 7s }
claims:
  - unavailable.max >= 5s
  - checks
