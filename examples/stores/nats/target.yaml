# A key-value bucket of NATS JetStream. To build the server: go build -C examples/stores/nats -o ./ tool
# Add --mix read=50,write=30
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
    cluster { name: store, listen: "{address.route}", no_advertise: true, routes: [{peers}] }
peers: { each: '"nats://{peer.address.route}"' }
ready: { http: "{address.http}/healthz" }
leader: { http: "{address.http}/jsz?accounts=1&streams=1&stream-leader-only=1", contains: KV_store }
setup: [python3, "{here}/client.py", create, "{address}", "{nodes}"]
client: python3 {here}/client.py

# NATS doesn't promise linearizable reads, not even from the leader (nats-server#7146). --judge linearizable shows how much the levels differ.
levels:
  leader: { reads: stale }          # the leader of the bucket answers: allow_direct is off
  direct: { reads: stale }          # any member answers: the default of buckets
