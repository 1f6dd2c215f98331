# A machine dies without closing its connections, and comes back. The others must notice that by themselves.
version: 1
hunt: { needs: [dead-machine] }
target: { nodes: 3 }
load: { rate: 20/s }
faults:
  at:
    - { t: 1s, do: dead-machine, target: leader | leader | follower, for: 500ms | 3s | 20s }
