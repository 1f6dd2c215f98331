# The new build writes entries and snapshots, and the old one must start from them. Then the upgrade is tried again, on files that both
# builds have written.
version: 1
hunt: { weight: 2, needs: [downgrade], presets: [quick-elections, frequent-snapshots] }
load:
  workload: register
  mix: { read: 30, write: 60 }
  rate: 40/s
  clients: 15
  timeout: 1s
  keys: { live: 10, ops-per-key: 8 | 8 | 30, val-size: 0 | 0 | 200B }
faults:
  at:
    - { t: 1.5s, do: upgrade, shape: rolling | at-once, target: all, for: 100ms }
    - { t: 4s, do: downgrade, shape: at-once | rolling, target: all, for: 100ms }
    - { t: 6.5s, do: upgrade, shape: at-once | rolling, target: all, for: 100ms }
