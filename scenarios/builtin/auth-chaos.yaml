# yaml-language-server: $schema=./whitewater.schema.json
version: 1
doc: >-
  Users, roles, and permissions that change while members are killed, paused, cut off, and replaced. Nobody may do more, or less,
  than what is permitted.
target: { nodes: 3, snapshot-count: 200 }
load:
  workload: auth
  rate: 200/s
  clients: 4n
  duration: 46s
  warmup: 1s
faults:
  random: [kill, pause, partition]
  interval: 5s
  at:
    - { t: 34s, do: replace, for: 9s, provoke: true } # last, because it can take long
