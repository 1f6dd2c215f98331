package runner

import (
	"strings"
	"testing"
)

func TestMisleadingLiteralsAreNoted(t *testing.T) {
	for line, want := range map[string]string{
		`files: { conf: "{env.KV_TOKEN}" }`:    "{env.KV_TOKEN} isn't replaced",
		`files: { "{id}.conf": text }`:         "gets exactly that name",
		`ports: [21870]`:                       "21870 in ports is only a name",
		`files: { "{data}/myid": "{number}" }`: "",
		`ports: [client=21870]`:                "",
	} {
		store, err := localRunner().Store(writeFile(t, "target.yaml", directTarget+line))
		if err != nil {
			t.Fatal(err)
		}
		var checked Checked
		checked.noteLiterals(store)
		if got := strings.Join(checked.Notes(), "; "); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
