# Clients give up waiting for a lock or a leadership, and go on with their sessions. No fault excuses what they leave behind.
version: 1
hunt: { weight: 0.7, needs: [simulation] }
target: { nodes: 1 | 1 | 3 }
load: { workload: [lock, election], mix: { persist: 100 }, clients: 8, duration: 5s, timeout: 1s, ttl: 3s, hold: 200ms }
