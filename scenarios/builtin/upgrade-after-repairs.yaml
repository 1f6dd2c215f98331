# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Two members are replaced, as if their machines were lost, and later all are upgraded to the next minor version. From etcd 3.5.19, that
  fails (etcd 19557); --etcd and --upgrades choose other releases.
target: { nodes: 3, etcd: 3.5.19, upgrades: [3.6.4] }
load:
  workload: register
  rate: 200/s
  clients: 3n
  duration: 45s
  warmup: 1s
faults:
  at:
    - { t: 3s, do: replace, target: n1, for: 1s, provoke: true }
    - { t: 12s, do: replace, target: n2, for: 1s, provoke: true }
    - { t: 22s, do: upgrade, for: 1s, provoke: true }
