package serve

import (
	"archive/zip"
	"compress/flate"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net/http"
	"os"
	"path"
)

// kinds are the types of the files that browsers show themselves. Everything else that is text is shown as text.
var kinds = map[string]string{
	".html": "text/html; charset=utf-8", ".svg": "image/svg+xml", ".json": "application/json", ".zst": "application/zstd", ".zip": "application/zip",
	".db": "application/octet-stream", ".wal": "application/octet-stream", ".snap": "application/octet-stream",
}

// readable reports whether a file is worth a page that shows its text.
func readable(name string) bool {
	kind, known := kinds[path.Ext(name)]
	return !known || kind == "application/json"
}

func (s *site) raw(w http.ResponseWriter, r *http.Request, f *found) error {
	return sendFile(w, r, f.files, r.PathValue("file"), f.lacks(r.PathValue("file")))
}

// sendFile sends a file as it is, shut off from everything else (filePolicy).
func sendFile(w http.ResponseWriter, r *http.Request, folder *os.Root, name string, missing error) error {
	file, info, err := openRegular(folder, name)
	if err != nil {
		return missing
	}
	defer file.Close()
	kind := kinds[path.Ext(info.Name())]
	if kind == "" {
		kind = "text/plain; charset=utf-8"
		if !isText(file) {
			kind = "application/octet-stream"
		}
	}
	h := w.Header()
	shutIn(h)
	h.Set("Content-Type", kind)
	if r.URL.Query().Has("download") {
		h.Set("Content-Disposition", attachment(info.Name()))
	}
	http.ServeContent(w, r, info.Name(), info.ModTime(), file)
	return nil
}

func attachment(name string) string {
	return mime.FormatMediaType("attachment", map[string]string{"filename": name})
}

// lacks is the error for a file that the run doesn't have.
func (f *found) lacks(name string) error {
	return notFound(fmt.Sprintf("run %s has no file %q", f.id, name))
}

// openRegular opens a regular file. os.Root keeps names and links from leading out of the folder.
func openRegular(folder *os.Root, name string) (*os.File, fs.FileInfo, error) {
	info, err := folder.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil, nil, fs.ErrNotExist // also a pipe, which would wait for its other end
	}
	file, err := folder.Open(name)
	return file, info, err
}

// zip sends the whole run as one file, written as it is sent. What goes wrong on the way breaks the connection off, so
// that a part isn't taken for the whole.
func (s *site) zip(w http.ResponseWriter, r *http.Request, f *found) error {
	files, err := f.list()
	if err != nil {
		return err
	}
	if len(files) == filesShown {
		return &problem{http.StatusRequestEntityTooLarge, fmt.Sprintf("the run has more than %d files", filesShown)}
	}
	w.Header().Set("Content-Type", "application/zip")
	w.Header().Set("Content-Disposition", attachment(f.scenario+"-"+f.id+".zip"))
	archive := zip.NewWriter(w)
	archive.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) { return flate.NewWriter(out, flate.BestSpeed) })
	for _, file := range files {
		if err := f.pack(archive, file); err != nil {
			panic(http.ErrAbortHandler) // the server's own way of breaking off
		}
	}
	if archive.Close() != nil {
		panic(http.ErrAbortHandler)
	}
	return nil
}

func (f *found) pack(archive *zip.Writer, file File) error {
	in, _, err := openRegular(f.files, file.Name)
	if err != nil {
		return err
	}
	defer in.Close()
	header := &zip.FileHeader{Name: f.id + "/" + file.Name, Modified: file.Time, Method: zip.Deflate}
	if path.Ext(file.Name) == ".zst" {
		header.Method = zip.Store
	}
	out, err := archive.CreateHeader(header)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return err
}
