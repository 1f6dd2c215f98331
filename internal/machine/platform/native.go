//go:build !whitewater_portable

package platform

const (
	portable   = false
	nameSuffix = ""
)
