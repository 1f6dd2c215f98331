package serve

import (
	"strings"
	"testing"
)

// What reports write is rendered, and nothing in a file becomes markup of its own.
func TestMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"# Stale read: a\\_b":                   "<h1>Stale read: a_b</h1>",
		"**Why:** x &lt; `a<b`":                 "<p><b>Why:</b> x &lt; <code>a&lt;b</code></p>",
		"- one\n- <script>\n\n> log":            "<ul><li>one</li><li>&lt;script&gt;</li></ul><blockquote>log</blockquote>",
		"```text\n# <b>\n```\n#1":               `<pre tabindex="0"># &lt;b&gt;</pre><p>#1</p>`,
		"```\nnever closed":                     `<pre tabindex="0">never closed</pre>`,
		"| a | b |\n|---|---|\n| 1 \\| 2 | * |": `<div class="scroll" tabindex="0"><table><tr><th>a</th><th>b</th></tr><tr><td>1 | 2</td><td>*</td></tr></table></div>`,
		"[x](javascript:1) **<i>** ` \\":        "<p>[x](javascript:1) <b>&lt;i&gt;</b> ` \\</p>",
	} {
		if got := strings.ReplaceAll(string(markdown(text)), "\n", ""); got != want {
			t.Errorf("%q:\n%s, want\n%s", text, got, want)
		}
	}
}
