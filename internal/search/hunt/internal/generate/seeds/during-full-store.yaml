# A fault strikes while the store is full.
version: 1
hunt: { weight: 0.5, needs: [quota], elastic: true }
faults:
  at:
    - { t: 1s, do: quota, for: 4s }
    - { t: 1.1s | 2s | 3s | 4s | 4.9s, do: any, for: 500ms | 1s | 2s }
