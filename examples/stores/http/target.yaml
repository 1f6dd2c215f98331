# How Whitewater starts and uses this store. All fields and placeholders: docs/STORES.md.
version: 1
name: http-store
doc: A key-value store in forty lines of Python

# The program that runs one member. It must stay in the foreground, and listen on the host and port that it is given.
command: [python3, "{here}/server.py", "{host}", "{port}", "{data}"]
env:
  BUG: ""                     # forget = acknowledge writes without saving them

# The number of members. This store has only one. Without this field, any number is possible, and 3 is the default.
nodes: 1

# A member is ready when it accepts connections. Another way to find out:
# ready: { http: /health, contains: ok }
# ready: { command: [my-store, ping, "{address}"] }

# Stores with several members need more ports, and the addresses of the others. With {peer.link}, faults can cut the connections
# between members. {peers} in the command is then such as n2=127.0.0.1:41001,n3=127.0.0.1:41002
# ports: [client, raft]
# peers: { each: "{peer.id}={peer.link.raft}" }

# What only the leader answers. Faults hit the leader most often, because most bugs show there.
# leader: { http: /status, contains: '"leader":true' }

# The program that sends the operations.
client: python3 {here}/client.py

# What the store claims, if it can be used in several ways. The client is told which one to use.
# levels:
#   strong: { reads: linearizable }
#   fast: { reads: stale }
