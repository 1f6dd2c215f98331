package claims

// Contention is how the machine's CPU time was divided, in shares from 0 to 1. The zero value means that it isn't known.
//
// Deprecated: A share of the CPU time doesn't say how long the store had to wait. Set Facts.Crowded instead.
type Contention struct {
	Own    float64 // the store and Whitewater, on average
	Others float64 // other programs and other virtual machines, at their peak
}
