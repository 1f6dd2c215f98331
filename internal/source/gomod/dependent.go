package gomod

import (
	"errors"

	"golang.org/x/mod/modfile"
)

// Dependent returns the go.mod of a new module that uses an unpublished one from the directory checkout. library is the go.mod of the
// latter. The new module lists all of its requirements, so that the same go.sum will do, and it builds without go mod tidy.
func Dependent(modulePath string, library []byte, checkout string) ([]byte, error) {
	used, err := modfile.Parse("go.mod", library, nil)
	if err != nil {
		return nil, err
	}
	file := new(modfile.File)
	err = errors.Join(
		file.AddModuleStmt(modulePath),
		file.AddGoStmt(used.Go.Version),
		file.AddReplace(used.Module.Mod.Path, "", checkout, ""),
	)
	file.AddNewRequire(used.Module.Mod.Path, "v0.0.0", false)
	for _, required := range used.Require {
		file.AddNewRequire(required.Mod.Path, required.Mod.Version, true)
	}
	file.SetRequireSeparateIndirect(file.Require)
	file.Cleanup()
	return modfile.Format(file.Syntax), err
}
