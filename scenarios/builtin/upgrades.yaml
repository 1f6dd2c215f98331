# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Members are upgraded from etcd 3.4 to 3.7, one minor version after the other, and then downgraded to 3.5, while clients read and write.
target: { nodes: 3, etcd: 3.4.25, upgrades: [3.5.36, 3.6.17, 3.7.4], snapshot-count: 1000 }
load:
  workload: [register, append]
  rate: 200/s
  clients: 3n..4000
  duration: 100s
  warmup: 1s
faults:
  at:
    - { t: 5s, do: upgrade, for: 1s }
    - { t: 15s, do: upgrade, for: 1s }
    - { t: 25s, do: upgrade, for: 1s }
    - { t: 35s, do: downgrade, for: 1s }
    - { t: 60s, do: downgrade, for: 1s }
