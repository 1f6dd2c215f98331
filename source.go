package whitewater

import (
	"embed"
	"io/fs"
)

//go:embed go.mod go.sum checker cluster harness history all:internal nemesis reports scenarios store workloads cmd/whitewater/simulated
var source embed.FS

// Source returns the part of Whitewater's source code that simulations compile again, for simulation.Simulator. It is part of the program,
// so it is always the right version.
func Source() fs.FS { return source }
