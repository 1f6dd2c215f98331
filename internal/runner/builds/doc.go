// Package builds finds the build of a store that a name stands for: a Git revision, a version, a directory, or a target file.
package builds
