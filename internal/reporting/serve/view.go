package serve

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"
	"unicode/utf8"
)

// viewBytes is how much of a file its page shows. Of a longer one, that is the beginning and the end, where a log has its crash.
const viewBytes = 512 << 10

// viewedFile is a file as its page shows it.
type viewedFile struct {
	Name, Raw        string
	Bytes            int64
	Binary, Markdown bool
	Start, End       string // End is empty if nothing is left out
	Omitted          int64  // the bytes between them
}

func (s *site) view(w http.ResponseWriter, r *http.Request, f *found) error {
	name := r.PathValue("file")
	file, info, err := openRegular(f.files, name)
	if err != nil {
		return f.lacks(name)
	}
	defer file.Close()
	p, err := s.runPage(f)
	if err != nil {
		return err
	}
	start, end, err := bothEnds(file, info.Size())
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	p.Body = viewedFile{
		Name: name, Raw: address(f.scenario, f.id, "raw", name), Bytes: info.Size(), Binary: !isText(file), Markdown: path.Ext(name) == ".md" && end == nil,
		Start: visible(start), End: visible(end), Omitted: info.Size() - int64(len(start)+len(end)),
	}
	return s.show(w, http.StatusOK, "view", frame{Title: name, Tab: "runs", Run: p, Page: p})
}

// bothEnds returns all of a short file as start. It cuts a long one between lines, unless they are very long.
func bothEnds(file io.ReaderAt, size int64) (start, end []byte, err error) {
	if size <= viewBytes {
		start, err = io.ReadAll(io.NewSectionReader(file, 0, size))
		return start, nil, err
	}
	const half, longestLine = viewBytes / 2, 4096
	start, end = make([]byte, half), make([]byte, half)
	if _, err := file.ReadAt(start, 0); err != nil {
		return nil, nil, err
	}
	if _, err := file.ReadAt(end, size-half); err != nil {
		return nil, nil, err
	}
	if last := bytes.LastIndexByte(start, '\n'); last >= half-longestLine {
		start = start[:last+1]
	}
	return start, end[bytes.IndexByte(end[:longestLine], '\n')+1:], nil
}

// hole matches the zeros that a power loss leaves in a log.
var hole = regexp.MustCompile("\x00+")

// visible returns data as a text that a page can show.
func visible(data []byte) string {
	marked := hole.ReplaceAllFunc(data, func(zeros []byte) []byte { return fmt.Appendf(nil, "[NUL × %d]", len(zeros)) })
	return strings.ToValidUTF8(string(marked), "\uFFFD")
}

// isText reports whether at most a tenth of a file's first characters are invalid or control characters. A hole counts as one.
func isText(file io.ReaderAt) bool {
	start := make([]byte, 64<<10)
	n, _ := file.ReadAt(start, 0) // the file may be shorter
	characters, odd := 0, 0
	for _, c := range hole.ReplaceAllString(string(start[:n]), "\x00") {
		characters++
		if c == utf8.RuneError || c < ' ' && !strings.ContainsRune("\t\n\r\x1b", c) {
			odd++
		}
	}
	return odd <= characters/10
}
