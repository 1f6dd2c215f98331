# Clients send many kinds of requests while members go through their rare activities, and the run looks for data races. Both sides of
# a race must be in the same run, which seldom happens if each run has only a few features.
# This one is also for stores whose messages can't be read.
version: 1
hunt: { weight: 2, needs: [simulation, partition], presets: [frequent-snapshots, quick-elections, extra-features], requests: crowd, elastic: true }
target: { nodes: 3 }
load: { rate: 100/s, hold: 200ms | 700ms, timeout: 200ms | 500ms }
faults:
  at:
    - { t: 1s, do: partition, target: n2, for: 3s }
    - { t: 4.5s | 5.7s, do: defrag, target: all, for: 100ms }
    - { t: 4.2s | 5.4s, do: compact, for: 100ms }
    - { t: 5s | 6.2s, do: move-leader, for: 100ms }
    - { t: 6.8s, do: stop, target: leader, for: 100ms }
timing: { races: true }
