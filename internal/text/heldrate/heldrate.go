// Package heldrate defines the claim that --find-max adds to each of its runs: that the store keeps up with the planned rate.
package heldrate

const (
	// Share is how much of a rate must be answered for it to count as held.
	Share = .97
	// Origin takes the place of a file name in the claim. In a stored scenario, it is the comment after the claim, so that a run is judged
	// in the same way when it is checked again.
	Origin = "added by --find-max"
)
