package basebuild

import (
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/runner"
)

func TestHowBuildsWithoutGoSourceDiffer(t *testing.T) {
	tier.Slow(t, "it calls Git many times")
	const functions = `starts() { printf '%s\n' 'version: 1' "command: [$1, '{address}']" 'api: redis' >target.yaml; }
script() { echo one >store.sh; echo one >module.sh; starts "sh, '{here}/store.sh'"; }
binary() { printf '\0%s' $1 >store; chmod +x store; starts "'{here}/store'"; }
copy() { cp -R . ../old; }
`
	for _, test := range []struct{ base, script, want string }{
		{"main", "script; branch; echo two >store.sh", "^reverts store.sh$"},
		{"main", "script; branch; echo two >module.sh", "^reverts module.sh; .* only counts if they load module.sh;"},
		{"main", "script; branch; echo words >README.md", "PASS .*only touches documents"},
		{"main", "script; branch", "UNKNOWN .*same commit"},
		{"main", "binary 1; branch; binary 2", "^hunks can't be reverted in store$"},
		{"main", "binary 1; echo store >.gitignore; branch; binary 2; edit", "(?s)Git doesn't have {here}/store.*git worktree add"},
		{"main", "starts sh; branch; edit", "UNKNOWN .*same build"},
		{"main", `starts "sh, $PWD/store.sh"; echo one >store.sh; branch; echo two >store.sh`, "UNKNOWN .*same build"},
		{"../old", "binary 1; copy; binary 2", "^hunks can only be reverted [^;]*$"},
		{"../old", "binary 1; copy; edit", "only counts if they load server/main.go; if they are compiled, rebuild them"},
		{"../old", "script; copy; mkdir runs __pycache__; touch runs/run __pycache__/module.pyc", "UNKNOWN .*same build"},
		{"../old/target.yaml", `echo one >../store.sh; starts "sh, '{here}/../store.sh'"; copy`, "only counts if they load other files"},
	} {
		t.Run("", func(t *testing.T) {
			pair, err := Find(t.Context(), &runner.Runner{Root: "runs", Generators: 1}, enter(t, functions+test.script), test.base)
			if err != nil {
				t.Fatal(test.script, err)
			}
			var got string
			switch c, err := pair.FromFiles(t.Context()); {
			case err != nil:
				got = err.Error()
			case c.Identical:
				got = c.Same(t.Context(), false, 0).Text
			case c.Checkout == nil:
				got = strings.Join(append([]string{c.NoPlace}, c.Warnings...), "; ")
			default:
				got = "reverts"
				for _, h := range c.Hunks {
					got += " " + c.Checkout.Name(h.File)
				}
				got = strings.Join(append([]string{got}, c.Warnings...), "; ")
			}
			if !regexp.MustCompile(test.want).MatchString(got) {
				t.Errorf("%s: got %q, want %s", test.script, got, test.want)
			}
		})
	}
}
