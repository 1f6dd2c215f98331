# A single Redis server that saves each write before it acknowledges it. Needs redis-server (version 6 or later).
version: 1
name: redis-single
doc: A single Redis server
nodes: 1
command: [redis-server, --bind, "{host}", --port, "{port}", --protected-mode, "no", --dir, "{data}",
  --appendonly, "yes", --appendfsync, always, --save, ""]
ready: { command: [redis-cli, -h, "{host}", -p, "{port}", ping], contains: PONG }
api: redis
cas: EVAL "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('SET', KEYS[1], ARGV[2])" 1 {key} {expected} {value}
