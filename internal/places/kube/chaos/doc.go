// Package chaos makes faults of a Kubernetes cluster's own network, disks, and processors, through Chaos Mesh.
//
// Each fault is a resource that Chaos Mesh's controllers carry out some time after it was created. So a lever returns when they have done
// that, or removes the resource and returns their reason.
//
// A fault begins when Chaos Mesh reports it on all pods, and counts only if Whitewater sees its effect. The evidence is that the pods
// retransmit packets, that a file on the member's volume can't be written, or that the member waits for a CPU longer than it runs. If Chaos
// Mesh can't carry out a fault, the report has its reason, and the resource is removed. If a fault can't be removed, no other one starts,
// and the run ends with exit code 5.
package chaos
