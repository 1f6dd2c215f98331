package container

import (
	"archive/tar"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	securejoin "github.com/cyphar/filepath-securejoin"
)

// The names by which a layer removes files of the layers below it, as the OCI image specification defines them.
const (
	whiteoutPrefix = ".wh."
	opaqueMarker   = ".wh..wh..opq"
)

// ApplyLayer extracts a layer, which is a tar file, on top of the files in a directory. Nothing can escape that directory: symbolic links
// are resolved as if it were the root. Owners, devices, setuid bits, and extended attributes are left out.
func ApplyLayer(dir string, layer io.Reader) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	x := extraction{root: root, added: map[string]bool{}}
	for archive := tar.NewReader(layer); ; {
		header, err := archive.Next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if err := x.apply(header, archive); err != nil {
			return fmt.Errorf("extract %q: %w", header.Name, err)
		}
	}
}

// extraction is that of one layer.
type extraction struct {
	root  *os.Root
	added map[string]bool // the paths that the layer has, with their parents
}

func (x *extraction) apply(header *tar.Header, content io.Reader) error {
	name, err := x.locate(header.Name)
	if err != nil || name == "." {
		return err
	}
	dir, base := path.Dir(name), path.Base(name)
	if base == opaqueMarker {
		return x.removeOlder(dir)
	}
	if removed, isWhiteout := strings.CutPrefix(base, whiteoutPrefix); isWhiteout {
		if !filepath.IsLocal(removed) || removed == "." {
			return errors.New("it doesn't name a file to remove")
		}
		return x.whiteOut(path.Join(dir, removed))
	}
	for added := name; added != "."; added = path.Dir(added) {
		x.added[added] = true
	}
	if err := x.root.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if old, err := x.root.Lstat(name); err == nil && !(old.IsDir() && header.Typeflag == tar.TypeDir) {
		if err := x.root.RemoveAll(name); err != nil {
			return err
		}
	}
	return x.create(name, header, content)
}

// locate returns the relative path of an entry, with its directory resolved.
func (x *extraction) locate(name string) (string, error) {
	dir, base := path.Split(path.Clean("/" + name))
	dir, err := Resolve(x.root.Name(), dir)
	return path.Join(".", dir, base), err
}

func (x *extraction) create(name string, header *tar.Header, content io.Reader) error {
	mode := header.FileInfo().Mode() & (fs.ModePerm | fs.ModeSticky)
	switch header.Typeflag {
	case tar.TypeDir: // the owner must be able to fill it, and to remove it from the cache
		return errors.Join(x.root.MkdirAll(name, 0o700), x.root.Chmod(name, mode|0o700))
	case tar.TypeSymlink:
		return x.root.Symlink(header.Linkname, name)
	case tar.TypeLink:
		original, err := x.locate(header.Linkname)
		return cmp.Or(err, x.root.Link(original, name))
	case tar.TypeFifo: // locate has left no link in the path
		return errors.Join(makePipe(filepath.Join(x.root.Name(), name)), x.root.Chmod(name, mode))
	case tar.TypeReg, tar.TypeGNUSparse:
		file, err := x.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(file, content)
		return errors.Join(err, file.Chmod(mode|0o400), file.Close(), x.root.Chtimes(name, header.ModTime, header.ModTime))
	}
	return nil
}

// removeOlder removes all that earlier layers have put below a directory.
func (x *extraction) removeOlder(dir string) error {
	entries, err := fs.ReadDir(x.root.FS(), dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	for _, entry := range entries {
		err = errors.Join(err, x.whiteOut(path.Join(dir, entry.Name())))
	}
	return err
}

// whiteOut removes what earlier layers have put at a path. OCI's specification exempts the files of the whiteout's own layer.
func (x *extraction) whiteOut(name string) error {
	if !x.added[name] {
		return x.root.RemoveAll(name)
	}
	if info, err := x.root.Lstat(name); err == nil && info.IsDir() {
		return x.removeOlder(name)
	}
	return nil
}

// Resolve returns the absolute path to which a path leads in the image in a directory. Its last parts needn't exist.
func Resolve(image, name string) (string, error) {
	onHost, err := securejoin.SecureJoin(filepath.Clean(image), name) // it rejects a root with ".."
	if err != nil {
		return "", err
	}
	relative, err := filepath.Rel(image, onHost)
	return path.Join("/", filepath.ToSlash(relative)), err
}
