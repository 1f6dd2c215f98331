package main

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// judged runs a check and returns its exit code and all that it says.
func judged(args ...string) (code int, said string) {
	var out bytes.Buffer
	code = execute(append([]string{"check"}, args...), app{out: &out, err: &out, getenv: func(string) string { return "" }})
	return code, out.String()
}

// Histories of other tools, right and wrong, get the verdict that those tools would give. The archive's head lists them.
func TestHistoriesOfOtherTools(t *testing.T) {
	tier.Slow(t, "it calls the program dozens of times")
	archive, err := txtar.ParseFile("testdata/histories.txtar")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, f := range archive.Files {
		if err := os.WriteFile(f.Name, f.Data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	judgedFiles := map[string]bool{}
	for line := range strings.Lines(string(archive.Comment)) {
		call, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		args := strings.Fields(call)
		if len(args) < 2 || args[0][0] < '0' || args[0][0] > '9' {
			continue
		}
		judgedFiles[args[1]] = true
		code, said := judged(args[1:]...)
		if fmt.Sprint(code) != args[0] || !strings.Contains(said, want) {
			t.Errorf("check %s: exit code %d, want %s and %q\n%s", strings.Join(args[1:], " "), code, args[0], want, said)
		}
	}
	for _, f := range archive.Files {
		if !judgedFiles[f.Name] {
			t.Errorf("%s has no verdict in the archive's head", f.Name)
		}
	}
}

// However a file was saved or packed, its verdict is the same.
func TestHistoriesAsSaved(t *testing.T) {
	const stale = "0\t:invoke\t:write\t3\n0\t:ok\t:write\t3\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\tnil\n"
	const ours = "p0 n1 [1ms 2ms] put x 3 -> ok\np1 n1 [3ms 4ms] get x -> absent\n"
	packed := func(text string) []byte {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		w.Write([]byte(text)) // to memory
		w.Close()
		return b.Bytes()
	}
	const journal = `{"type":"meta","meta":{"seed":0}}
{"type":"ok","index":0,"process":0,"node":"n1","f":"write","key":"x","value":"3","call":1,"time":2}
{"type":"ok","index":1,"process":1,"node":"n1","f":"read","key":"x","value":null,"call":3,"time":4}
`
	// A zstd frame with one uncompressed block of at most 255 bytes is enough for the short texts.
	framed := func(text string) []byte {
		const magic, singleSegment, lastRawBlock = "\x28\xb5\x2f\xfd", 0x20, 1
		header := binary.LittleEndian.AppendUint32(nil, uint32(len(text))<<3|lastRawBlock)[:3]
		return slices.Concat([]byte(magic), []byte{singleSegment, byte(len(text))}, header, []byte(text))
	}
	for name, text := range map[string]string{"history.txt": stale, "ours.txt": ours, "ours.jsonl": journal} {
		for form, data := range map[string][]byte{
			"plain": []byte(text), "mark": []byte("\ufeff" + text), "windows": []byte(strings.ReplaceAll(text, "\n", "\r\n")),
			"utf16": wide(binary.LittleEndian, "\ufeff"+text), "utf16-big": wide(binary.BigEndian, "\ufeff"+text), "gzip": packed(text),
			"marked-gzip": packed("\ufeff" + text), "zstd": framed(text),
		} {
			suffix := map[string]string{"gzip": ".gz", "marked-gzip": ".gz", "zstd": ".zst"}[form]
			file := filepath.Join(t.TempDir(), name+suffix)
			if err := os.WriteFile(file, data, 0o644); err != nil {
				t.Fatal(err)
			}
			if code, said := judged(file, "--checks", "linearizable"); code != 1 {
				t.Errorf("%s, %s: exit code %d\n%s", name, form, code, said)
			}
		}
	}
}

// wide encodes a text in UTF-16.
func wide(order binary.AppendByteOrder, text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return b
}

// Each history is a correct write, and then a stale read. A reader that lost the second part would let it pass.
func TestHistoriesThatWouldBeMisread(t *testing.T) {
	for name, h := range map[string]struct{ write, comment, read string }{
		"history.txt": {"0 :invoke :write 3\n0 :ok :write 3\n", "# now read\n", "1 :invoke :read nil\n1 :ok :read nil\n"},
		"jepsen.log": {
			"INFO jepsen.util - 0 :invoke :write 3\nINFO jepsen.util - 0 :ok :write 3\n", "INFO jepsen.db - 10%\r100%\n",
			"INFO jepsen.util - 1 :invoke :read nil\nINFO jepsen.util - 1 :ok :read nil\n",
		},
		"history.edn": {
			"{:process 0 :type :invoke :f :write :value 3}\n{:process 0 :type :ok :f :write :value 3}\n", "; now read\n",
			"{:process 1 :type :invoke :f :read :value nil}\n{:process 1 :type :ok :f :read :value nil}\n",
		},
		"history.json": {
			`{"process":0,"type":"invoke","f":"write","value":3}` + "\n" + `{"process":0,"type":"ok","f":"write","value":3}` + "\n", "// now read\n",
			`{"process":1,"type":"invoke","f":"read","value":null}` + "\n" + `{"process":1,"type":"ok","f":"read","value":null}` + "\n",
		},
		"ours.txt": {"p0 n1 [1ms 2ms] put x 3 -> ok\n", "# now read\n", "p1 n1 [3ms 4ms] get x -> absent\n"},
		"ours.jsonl": {
			`{"type":"ok","index":0,"process":0,"node":"n1","f":"write","key":"x","value":"3","call":1,"time":2}` + "\n", "# now read\n",
			`{"type":"ok","index":1,"process":1,"node":"n1","f":"read","key":"x","value":null,"call":3,"time":4}` + "\n",
		},
	} {
		check := func(text string) (code int, said string) {
			file := filepath.Join(t.TempDir(), name)
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
			return judged(file, "--checks", "linearizable")
		}
		whole := h.write + h.comment + h.read
		for _, text := range []string{whole, string(wide(binary.LittleEndian, "\ufeff"+strings.ReplaceAll(whole, "\n", "\r\n")))} {
			if code, said := check(text); code != 1 {
				t.Errorf("%s: %q: exit code %d\n%s", name, text, code, said)
			}
		}
		withCR := strings.NewReplacer("\n", "\r").Replace
		for text, want := range map[string]error{
			withCR(whole):                                      plaintext.ErrLoneCR,
			withCR(h.comment + whole):                          plaintext.ErrLoneCR,
			withCR(whole) + "\n":                               plaintext.ErrLoneCR,
			h.write + withCR(h.comment+h.read):                 plaintext.ErrLoneCR,
			h.write + withCR(h.comment+h.read) + "\n":          plaintext.ErrLoneCR,
			"\ufeff" + h.write + withCR(h.comment+h.read):      plaintext.ErrLoneCR,
			string(wide(binary.LittleEndian, whole)):           plaintext.ErrEncoding,
			string(wide(binary.BigEndian, whole)):              plaintext.ErrEncoding,
			string(wide(binary.LittleEndian, "\n"+whole)):      plaintext.ErrEncoding,
			string(wide(binary.LittleEndian, h.comment+whole)): plaintext.ErrEncoding,
		} {
			if code, said := check(text); code < 2 || !strings.Contains(said, want.Error()) {
				t.Errorf("%s: %q: exit code %d, want the error %q\n%s", name, text, code, want, said)
			}
		}
	}
}

// A journal of ours that a script has written again, with other spaces and its fields sorted, is still ours.
func TestRewrittenJournal(t *testing.T) {
	const text = `{"type": "meta", "meta": {"seed": 0}}
{"call": 1000000, "f": "write", "index": 0, "key": "x", "node": "n1", "process": 1, "rev": 2, "time": 2000000, "type": "ok", "value": "1"}
{"call": 3000000, "f": "read", "index": 1, "key": "x", "node": "n1", "process": 1, "rev": 2, "time": 4000000, "type": "ok", "value": null}
`
	for name, text := range map[string]string{"whole": text, "operations": text[strings.Index(text, "\n")+1:]} {
		file := filepath.Join(t.TempDir(), name+".jsonl")
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		if code, said := judged(file, "--checks", "linearizable"); code != 1 || !strings.Contains(said, "at n1) saw no value") {
			t.Errorf("%s: exit code %d\n%s", name, code, said)
		}
	}
}

// The folder of a Jepsen test is judged by the history in it; one with the binary form alone says what to do.
func TestJepsenFolder(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "test.jepsen"), []byte("JEPSEN"), 0o644); err != nil {
		t.Fatal(err)
	}
	if code, said := judged(dir); code != 64 || !strings.Contains(said, "export the history as history.edn") {
		t.Errorf("exit code %d: %s", code, said)
	}
	text := "{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value nil}"
	if err := os.WriteFile(filepath.Join(dir, "history.edn"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	if code, said := judged(dir); code != 0 {
		t.Errorf("exit code %d: %s", code, said)
	}
}
