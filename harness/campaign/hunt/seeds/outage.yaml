# A minority is away for long, under a light load. A majority that doesn't serve is only a violation after 15 or 20 election
# timeouts, which other scenarios are too short for.
version: 1
hunt: { weight: 3 }
target: { nodes: 3 | 3 | 3 | 3 | 3 | 3 | 5 }
load: { rate: 20/s, timeout: 1s | 2s, duration: 25s }
faults:
  at:
    - { t: 1s, do: kill | pause | partition, target: leader | minority, for: 23s }
