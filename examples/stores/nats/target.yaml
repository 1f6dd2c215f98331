# A key-value bucket of NATS JetStream. ../README.md describes it.
version: 1
name: nats
doc: A key-value bucket of NATS JetStream, whose reads are answered by any member or by the leader
command: ["{here}/nats-server", --config, nats.conf]
ports: [client, route, http]
files:
  nats.conf: |
    server_name: {id}
    listen: "{address}"
    http: "{address.http}"
    jetstream { store_dir: "{data}", sync_interval: always }
    include size-{nodes}.conf
  cluster.conf: |
    cluster {
      name: store, listen: "{address.route}", no_advertise: true, routes: [{peers}]
      pool_size: {setting.route-pool}, compression: {setting.route-compression}
    }
  size-1.conf: "# A single server refuses to start with a cluster block.\n"
  size-3.conf: &clustered "include cluster.conf\n"
  size-4.conf: *clustered
  size-5.conf: *clustered               # a stream can't have more replicas
peers: { each: '"nats://{peer.address.route}"' }
settings:
  route-pool: [3, 1, -1]              # connections between two servers; -1 turns pooling off
  route-compression: [accept, s2_fast]
  compression: [none, s2]             # of the stream's files; the client reads this one
ready: { http: "{address.http}/healthz" }
election-timeout: 7s                  # servers call an election after 4 to 9 s
promises: [rolling-upgrades]          # NATS only supports a rollback by one patch release
simulate: { server: github.com/nats-io/nats-server/v2, client: ./client, tags: [enable_antithesis_sdk] }

# NATS doesn't promise linearizable reads, not even from the leader (nats-server#7146). --judge linearizable shows how much the levels differ.
levels:
  leader: { reads: stale }          # the member that believes that it leads the bucket answers
  direct: { reads: stale }          # any member answers: the default of buckets
