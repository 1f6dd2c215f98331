# Clients write enough to fill a segment of a log, and to make a database grow several times. One member keeps that affordable.
version: 1
hunt: { weight: 1.5, presets: [frequent-snapshots, usual-limits] }
target: { nodes: 1 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 20/s, clients: 4, duration: 5s, keys: { live: 8, val-size: 900KiB } }
faults:
  at:
    - { t: 4s, do: kill | kill | stop, target: one | leader | all, for: 200ms }
