# A member gets a snapshot while its watches stay open. Each of them must go on from where it was, also one that hasn't begun yet.
version: 1
hunt: { needs: [partition], fall-behind: true, elastic: true }
target: { nodes: 3 }
load: { workload: watch, rate: 60/s, timeout: 100ms }
faults:
  at:
    - { t: 500ms, do: partition, target: follower, shape: isolate, for: 3s }
