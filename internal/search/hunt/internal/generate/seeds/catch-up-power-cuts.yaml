# A member gets a snapshot, and the check of power cuts tries every moment of that.
version: 1
hunt: { needs: [power-cuts], fall-behind: true, elastic: true, requests: given | drawn }
target: { nodes: 3 }
load: { workload: register, mix: { write: 90, read: 10 }, rate: 80/s, timeout: 100ms }
faults:
  at:
    - { t: 500ms, do: partition | partition | kill, target: n2, for: 3s }
checker: { power-cuts: true }
