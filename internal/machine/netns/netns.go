// Package netns gives processes a network of their own. Nothing enters or leaves it, except through sockets that this package opens for
// the harness, either in that network or in a second one that it is connected to.
//
// It uses network namespaces of Linux. A process of this same program, the keeper, holds the namespace open and makes the sockets, so
// the harness needs no special rights. When the keeper and the processes in the network have ended, nothing is left of it.
package netns

// TunnelDevice is the kernel's interface to tunnels.
const TunnelDevice = "/dev/net/tun"
