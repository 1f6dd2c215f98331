// Command store is a replicated store whose bugs and whose losses of evidence can be switched on independently.
//
// n1 is always the leader. It acknowledges a write once one of its two followers has it, and followers forward all requests to it.
package main

import (
	"flag"
	"net/http"
	"strings"
)

const (
	leaderName = "n1"
	// victimName is the member that has those bugs and losses which only affect one member.
	victimName = "n3"
)

func main() {
	m := &member{values: map[string]string{}, peers: map[string]peer{}, changed: make(chan struct{}), crashed: make(chan struct{})}
	flag.StringVar(&m.name, "name", leaderName, "name of this member")
	flag.StringVar(&m.bug, "bug", "", "planted bug")
	flag.StringVar(&m.channel, "channel", "", "channel of evidence to degrade")
	flag.StringVar(&m.loss, "loss", "", "how to degrade it: missing, slow, truncated, or unfamiliar")
	address := flag.String("address", "127.0.0.1:7000", "address for clients and peers")
	peers := flag.String("peers", "", "the other members, as NAME=LINK=ADDRESS,…")
	flag.Parse()

	for entry := range strings.SplitSeq(*peers, ",") {
		name, addresses, _ := strings.Cut(entry, "=")
		link, direct, _ := strings.Cut(addresses, "=")
		m.peers[name] = peer{link: link, direct: direct}
	}
	if m.name == leaderName {
		go m.replicateTo("n2")
		go m.replicateTo(victimName)
	}
	go func() { panic(http.ListenAndServe(*address, m.handler())) }()
	<-m.crashed
}
