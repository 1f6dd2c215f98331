// Package http has a small key-value store in Python with its target file. `whitewater target init` copies them.
package http

import "embed"

// Files are the store's files.
//
//go:embed *.py *.yaml
var Files embed.FS
