package realbugs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Confirm checks that the edits compile, and that they make the library's test fail, if the bug has one. The directories are those in which
// the bug and its control were prepared.
func (b Bug) Confirm(ctx context.Context, dir, controlDir string) error {
	if _, err := GoCommand(ctx, dir, "build", "-o", os.DevNull, "."); err != nil {
		return err
	}
	if b.Test == nil {
		return nil
	}
	passes, err := b.Test.passes(ctx, controlDir)
	if err != nil {
		return err
	}
	if !passes {
		return fmt.Errorf("%s also fails without the edits", b.Test.Name)
	}
	passes, err = b.Test.passes(ctx, dir)
	if err != nil {
		return err
	}
	if passes {
		return fmt.Errorf("%s passes despite the edits", b.Test.Name)
	}
	return nil
}

// passes runs the test in the library of a prepared store. It is an error if the test doesn't compile, or doesn't exist.
func (t Test) passes(ctx context.Context, dir string) (bool, error) {
	output, err := GoCommand(ctx, filepath.Join(dir, libraryDir), "test", "-vet=off", "-count=1", "-v", "-run", "^"+t.Name, t.Package)
	if ctx.Err() != nil || !strings.Contains(output, "=== RUN   "+t.Name) {
		return false, errors.Join(fmt.Errorf("%s didn't run", t.Name), err)
	}
	return err == nil, nil
}
