package history

import (
	"encoding/json"
	"testing"
)

func TestEscapedStringsAgreeWithEncodingJSON(t *testing.T) {
	for _, quoted := range []string{`"{\"ok\":\"…\"}"`, `"\\"`, `"\\\"\\n"`, `"\"\n\u00e9"`, `"\"\x"`, "\"\\\"\x01\"", "\"\\\"\xff\"", `"a\"`} {
		var want string
		err := json.Unmarshal([]byte(quoted), &want)
		s := jsonScanner{b: []byte(quoted)}
		if got := string(s.bytes()); got != want || (s.err == nil) != (err == nil) {
			t.Errorf("%q: got %q, %v; want %q, %v", quoted, got, s.err, want, err)
		}
	}
}
