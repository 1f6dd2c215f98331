package hunt

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/text/statusline"
)

// Display shows a hunt's news and its progress.
type Display struct{ *statusline.Line }

// Begin says what is hunted in.
func (d Display) Begin(program, target string, p Progress) {
	if p.Simulated {
		target += ", simulated"
	}
	lines := []string{fmt.Sprintf("%s · hunt · %s · seed %d", program, target, p.Seed)}
	if p.Runs > 0 {
		lines = append(lines, fmt.Sprint("continuing after ", p))
	}
	d.Line.Begin(lines...)
}

// Show is for Options.Show.
func (d Display) Show(p Progress, news []string) {
	d.Update(p.String(), news, struct {
		Progress
		News []string `json:"news,omitempty"`
	}{p, news})
}
