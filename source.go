package whitewater

import "io/fs"

// Source returns the part of Whitewater's source code that simulations compile again, for simulation.Simulator. It is part of the program,
// so it is always the right version.
func Source() fs.FS { return source }
