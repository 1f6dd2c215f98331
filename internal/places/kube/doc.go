// Package kube runs members in pods of a Kubernetes cluster. Each pod is a host with an agent (package hosts), reached through the API
// server instead of SSH.
//
// Each member gets a pod, on different nodes if possible. A pod does nothing by itself. Whitewater copies its binary into the pod with
// "exec" and runs it as an agent, as it does over SSH. The agent starts the member, kills and pauses it, and cuts its links. So Kubernetes
// doesn't restart members that a fault has killed, and the scenario decides when they start again.
//
// Binaries are uploaded to each pod through the API server. Whitewater's own takes 20 MB if the image has "gzip", and 45 MB otherwise. Each
// further etcd release takes 25 MB.
package kube
