// Package evidence tests that losing evidence never yields a silent PASS.
//
// Its tests degrade each channel through which Whitewater observes a store. A store with a planted bug must still get a VIOLATION, or a
// result that names the missing evidence. A correct store must never get a VIOLATION.
package evidence
