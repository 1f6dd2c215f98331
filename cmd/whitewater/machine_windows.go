package main

// Windows has no limit on open files that a user could raise.
func openFiles() (uint64, bool) { return 0, false }
