package accepted

import "testing"

// A file is an error, or entries whose own texts can be read again.
func FuzzParse(f *testing.F) {
	f.Add(BuiltIn()[0].Text("a comment"))
	f.Add("- &a { title: t, symptoms: [*a] }")
	f.Fuzz(func(t *testing.T, text string) {
		entries, err := Parse("accepted.yaml", []byte(text))
		if err != nil {
			return
		}
		for _, e := range entries {
			if _, err := Parse("again.yaml", []byte(e.Text(""))); err != nil {
				t.Errorf("%q became %q: %v", text, e.Text(""), err)
			}
		}
	})
}
