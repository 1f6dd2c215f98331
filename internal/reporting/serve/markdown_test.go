package serve

import (
	"strings"
	"testing"
)

// What reports write is rendered, and nothing in a file becomes markup of its own.
func TestMarkdown(t *testing.T) {
	for text, want := range map[string]string{
		"# Stale read: a\\_b":            "<h1>Stale read: a_b</h1>",
		"**Why:** x &lt; `a<b`":          "<p><strong>Why:</strong> x &lt; <code>a&lt;b</code></p>",
		"- one\n- <script>\n\n> log":     "<ul><li>one</li><li>&lt;script&gt;</li></ul><blockquote><p>log</p></blockquote>",
		"```text\n# <b>\n```\n#1":        `<pre tabindex="0"><code class="language-text"># &lt;b&gt;</code></pre><p>#1</p>`,
		"```\nnever closed":              `<pre tabindex="0"><code>never closed</code></pre>`,
		"```\"><i>\n```":                 `<pre tabindex="0"><code class="language-&quot;&gt;&lt;i&gt;"></code></pre>`,
		"one line\nanother":              "<p>one line<br>another</p>",
		"[x](javascript:1) **<i>** ` \\": "<p>[x](javascript:1) <strong>&lt;i&gt;</strong> ` \\</p>",
		"<table> &lt;pre&gt; ![x](y)":    "<p>&lt;table&gt; &lt;pre&gt; ![x](y)</p>",

		"| a | b |\n|---|--:|\n| 1 \\| 2 | `*\\|` |": `<div class="scroll" tabindex="0"><table><thead><tr><th>a</th><th>b</th></tr></thead>` +
			`<tbody><tr><td>1 | 2</td><td><code>*|</code></td></tr></tbody></table></div>`,
	} {
		page, err := markdown(text)
		if got := strings.ReplaceAll(string(page), "\n", ""); got != want || err != nil {
			t.Errorf("%q: %v\n%s, want\n%s", text, err, got, want)
		}
	}
}
