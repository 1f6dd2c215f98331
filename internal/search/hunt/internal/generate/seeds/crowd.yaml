# Clients send many kinds of requests while members go through their rare activities, and the run looks for data races. Both sides of
# a race must be in the same run, which seldom happens if each run has only a few features.
# Lost messages lead to a snapshot sooner and more surely than a partition does. The second snapshot comes from the next leader.
version: 1
hunt: { weight: 8, needs: [simulation, lose, quick-elections], presets: [frequent-snapshots, extra-features], requests: crowd }
target: { nodes: 3 }
load: { rate: 100/s, hold: 200ms | 700ms, timeout: 200ms | 500ms }
faults:
  at:
    - { t: 200ms, do: lose, shape: appends, target: follower, for: 500ms }
    - { t: 950ms | 1.65s, do: defrag, target: all, for: 100ms }
    - { t: 900ms | 1.3s | 2.6s, do: compact, for: 100ms }
    - { t: 1.1s | 1.45s, do: move-leader, for: 100ms }
    - { t: 1.9s, do: lose, shape: appends, target: follower, for: 500ms }
    - { t: 2.85s, do: stop, target: leader, for: 100ms }
timing: { races: true }
