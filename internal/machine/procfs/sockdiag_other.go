//go:build !linux || whitewater_portable

package procfs

import "errors"

// askForListeners fails, because only Linux has sock_diag.
func askForListeners() ([]socket, error) { return nil, errors.ErrUnsupported }
