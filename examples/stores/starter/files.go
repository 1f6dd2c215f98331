// Package starter has a small key-value store in Go with its client and target file. `whitewater target init --go` copies them.
package starter

import "embed"

// Files are the store's files.
//
//go:embed server/main.go client/main.go target.yaml
var Files embed.FS
