# docs/FOUND.md#a-received-database-that-loses-its-name describes the bug, and has the command.
version: 1
target: { file-system: ext4, args: { snapshot-catchup-entries: 5 } }
load:
  workload: register
  mix: { write: 9, read: 1 }
  warmup: 0s
  duration: 12s
  timeout: 300ms
  rate: 4/s
  stages: [{ for: 1500ms, rate: 4/s }, { rate: 150/s }, { for: 3s, rate: 150/s }, { rate: 0 }, { for: 2500ms, rate: 0 }, { rate: 20/s }]
faults:
  probes: false
  at:
    - { t: 1s, do: kill, target: n2, for: 4s }
    - { t: 6s, do: power-loss, target: n2, for: 1s }
