package drivers

import "testing"

func TestEveryDriverIsComplete(t *testing.T) {
	names := map[string]bool{}
	for _, d := range All {
		if d.Name == "" || names[d.Name] {
			t.Errorf("the name %q is empty, or is used twice", d.Name)
		}
		names[d.Name] = true
		if d.Doc == "" || d.Launch == nil {
			t.Errorf("%s has no doc or cannot be launched", d.Name)
		}
	}
}
