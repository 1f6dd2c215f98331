# kine, which k3s uses in place of etcd. To build it: go build -C examples/stores/kine -o ./ tool
# whitewater run kubernetes-chaos --target examples/stores/kine/target.yaml
version: 1
name: kine
doc: etcd's API on SQLite, as far as Kubernetes needs it
api: etcd
nodes: 1
command:
  - "{here}/kine"
  - --listen-address={address}
  - --endpoint=sqlite://{data}/state.db
  - --metrics-bind-address=0
