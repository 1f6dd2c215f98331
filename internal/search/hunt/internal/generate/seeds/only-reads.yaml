# Clients only read, so the members' data doesn't grow, and any memory that does is a leak.
version: 1
hunt: { weight: 0.7, needs: [simulation] }
target: { nodes: 1 | 3 }
load: { workload: register, mix: { read: 100 }, rate: 400/s, duration: 6s }
