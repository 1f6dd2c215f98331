// Package platform says which operating system this build behaves as.
//
// On Linux, the build tag whitewater_portable selects the code for macOS and FreeBSD, so that tests can execute it. Code therefore
// asks this package, and not runtime.GOOS, whether it may use a feature of Linux.
package platform

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
)

// Linux reports whether this build may use features that only Linux has.
const Linux bool = runtime.GOOS == "linux" && !portable

// Name is the name of the operating system for messages, such as "darwin" or "linux-portable".
const Name string = runtime.GOOS + nameSuffix

// ReadProc reads a file of Linux's /proc, such as "loadavg". It returns an error on other systems.
func ReadProc(name string) ([]byte, error) {
	path := "/proc/" + name
	if !Linux {
		return nil, &fs.PathError{Op: "read", Path: path, Err: errors.ErrUnsupported}
	}
	return os.ReadFile(path)
}
