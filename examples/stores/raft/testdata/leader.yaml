# The store with one level, at which every operation goes to the leader, even a final read.
version: 1
command: [raft, "{number}", "{address}", "{address.raft}", "{data}", "{peers}"]
ports: [client, raft]
peers: { each: "{peer.number}={peer.link.raft}", self: true }
levels: { leader: {} }
simulate: { server: .., client: ../client }
