package checker

import "testing"

func TestLock(t *testing.T) { runCases(t, "lock", alone(followLocks)) }

func TestElection(t *testing.T) { runCases(t, "election", alone(followElections)) }
