package budget

// ReadLimits returns no limits, because Windows has none that a user could raise.
func ReadLimits() Limits { return Limits{} }

// ShareFileLimit does nothing on Windows.
func ShareFileLimit() {}

func isOpen(int) bool { return false }
