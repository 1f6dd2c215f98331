# Clients open and cancel streams and reads of all kinds, so the members' data doesn't grow, and any memory that does is a leak.
version: 1
hunt: { weight: 0.7, needs: [simulation, edges] }
target: { nodes: 1, front: none }
load: { workload: edges, mix: { read: 100 }, rate: 250/s, clients: 12, duration: 6s, give-up: 0.3 }
