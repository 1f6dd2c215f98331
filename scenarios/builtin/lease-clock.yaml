# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  A negative control: leases must last as long as promised, although the leader's clock runs four times as fast. They
  end after a quarter of their time, and the check must notice.
expect: violation
target: { nodes: 3 }
load:
  workload: lease
  rate: 200/s
  clients: 4n
  duration: 12s
  warmup: 1s
  ttl: 5s
faults:
  at:
    - { t: 2s, do: clock, shape: fast, target: leader, for: 8s, provoke: true }
checker: { lifetimes: true }
