# A single Redis server that saves each write before it acknowledges it. Needs redis-server (version 6 or later).
version: 1
name: redis-single
doc: A single Redis server
nodes: 1
command: [redis-server, --bind, "{host}", --port, "{port}", --protected-mode, "no", --dir, "{data}",
  --appendonly, "yes", --appendfsync, always, --save, ""]
ready: { command: [redis-cli, -h, "{host}", -p, "{port}", ping], contains: PONG }
client: python3 {here}/client.py
