package hunt

import "os"

// tryLock does nothing, because hunts don't run on Windows.
func tryLock(*os.File) bool { return true }
