package history

// Growth is something of which a simulated member held more and more, and which it kept once all clients were gone.
type Growth struct {
	Node NodeID `json:"member"`
	What string `json:"what"` // "goroutines", "sockets", "open-files", "files", or "memory", which is counted in bytes
	Name string `json:"name"` // of their function, or the pattern of their paths
	Calm int64  `json:"calm"` // how much of it needs no explanation
	// Counts says how much of what it kept was already there at each inventory. The last one is all of it.
	Counts []int64  `json:"counts"`
	Stack  []string `json:"stack,omitempty"` // where one of them waits, or was allocated
}
