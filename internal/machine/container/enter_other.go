//go:build !linux || whitewater_portable

package container

import "errors"

func makePipe(string) error { return errors.ErrUnsupported }
