package serve

import (
	"html/template"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/renderer/html"
	"github.com/yuin/goldmark/util"
)

// reportSyntax is the Markdown that reports write. It has no parsers for raw HTML, links, or images, so those are shown as text, and a file
// can't bring markup of its own. The priorities are goldmark's defaults.
var reportSyntax = goldmark.New(
	goldmark.WithParser(parser.NewParser(
		parser.WithBlockParsers(
			util.Prioritized(parser.NewListParser(), 300),
			util.Prioritized(parser.NewListItemParser(), 400),
			util.Prioritized(parser.NewCodeBlockParser(), 500),
			util.Prioritized(parser.NewATXHeadingParser(), 600),
			util.Prioritized(parser.NewFencedCodeBlockParser(), 700),
			util.Prioritized(parser.NewBlockquoteParser(), 800),
			util.Prioritized(parser.NewParagraphParser(), 1000),
		),
		parser.WithInlineParsers(
			util.Prioritized(parser.NewCodeSpanParser(), 100),
			util.Prioritized(parser.NewEmphasisParser(), 500),
		),
	)),
	goldmark.WithExtensions(extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignNone))),
	goldmark.WithRendererOptions(html.WithHardWraps()),
)

// scrollable lets wide tables and code scroll, also by keyboard. All text has been escaped, so only the renderer's own tags match.
var scrollable = strings.NewReplacer(
	"<table>", `<div class="scroll" tabindex="0"><table>`,
	"</table>", "</table></div>",
	"<pre>", `<pre tabindex="0">`,
)

// markdown renders a report.
func markdown(text string) (template.HTML, error) {
	var page strings.Builder
	err := reportSyntax.Convert([]byte(text), &page)
	return template.HTML(scrollable.Replace(page.String())), err
}
