# Redis with Sentinel: one primary, and replicas that take over if it fails. Needs redis-server and redis-cli (version 6.2 or later).
version: 1
name: redis-sentinel
doc: Redis with Sentinel, which may lose acknowledged writes when it replaces the primary
command: [sh, "{here}/member.sh", "{number}", "{n1.host}", "{n1.port}"]
ports: [client, sentinel]
files:
  redis.conf: |
    bind {host}
    protected-mode no
    port {port}
    replica-announce-ip {host}
    dir {data}
    appendonly yes
    appendfsync always
    save ""
    repl-diskless-sync no
  sentinel.conf: |
    bind {host}
    protected-mode no
    port {port.sentinel}
    sentinel announce-ip {host}
    sentinel monitor store {n1.host} {n1.port} 2
    sentinel down-after-milliseconds store 1000
    sentinel failover-timeout store 3000
ready: { command: [sh, "{here}/ready.sh", "{host}", "{port}", "{port.sentinel}", "{nodes}"] }
leader: { command: [redis-cli, -h, "{host}", -p, "{port}", role], contains: master }
api: redis
# A replica would answer GET, too, but it refuses a command that may write.
read: GETEX {key}
cas: EVAL "if redis.call('GETEX', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('SET', KEYS[1], ARGV[2])" 1 {key} {expected} {value}

# Replication is asynchronous, and Redis says so. --judge linearizable shows what that costs.
levels:
  primary: { reads: stale, writes: lossy }
