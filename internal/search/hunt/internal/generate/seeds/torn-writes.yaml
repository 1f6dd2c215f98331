# The power fails several times while members write values of many sectors, of which only some survive.
version: 1
hunt: { elastic: true }
target: { nodes: 1 | 3 }
load: { workload: register, mix: { write: 90, read: 10 }, keys: { val-size: 1KiB | 3KiB | 9KiB } }
faults:
  at:
    - { t: 1s, do: power-loss, target: all, shape: torn, for: 50ms }
    - { t: 4s, do: power-loss, target: all, shape: torn, for: 50ms }
    - { t: 7s, do: power-loss, target: all, shape: torn, for: 50ms }
