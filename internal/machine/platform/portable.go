//go:build whitewater_portable

package platform

const (
	portable   = true
	nameSuffix = "-portable"
)
