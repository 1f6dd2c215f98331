package html

import (
	"cmp"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// column is the head of a column whose name is one of the page's words.
func column(table, key string) (template.HTML, error) {
	name, err := word(key)
	return meaningOf(table, key).around(name), err
}

// head is the head of a column in a result's table. Keys without a meaning of their own are the axes of a matrix.
func head(title string, c table.Column) template.HTML {
	if c.Key && c.Name != "" && meanings[title+"/"+c.Name].english == "" && meanings[c.Name].english == "" {
		return setting(c.Name)
	}
	return term(title, c.Name)
}

// term is the name of a column or a metric, with its meaning in a table.
func term(table, name string) template.HTML { return meaningOf(table, name).around(say(name)) }

// setting is the name of a matrix's axis.
func setting(path string) template.HTML { return meanings["axis"].around(both(path, "")) }

// figure is a text that begins with the name of a metric: "write_gap 4.07 s".
func figure(text string) template.HTML {
	name, value, _ := strings.Cut(text, " ")
	return term("", name) + " " + both(value, "")
}

// meaning explains a column. The zero value stands for none.
type meaning struct{ english, chinese string }

// around makes a name show the meaning on hover. The page's script also shows it after a tap.
func (m meaning) around(name template.HTML) template.HTML {
	if m.english == "" {
		return name
	}
	english, chinese := template.HTMLEscapeString(m.english), template.HTMLEscapeString(m.chinese)
	return template.HTML(fmt.Sprintf(`<span class="term" tabindex="0" title="%s" data-zh-title="%s">%s</span>`, english, chinese, name))
}

// meaningOf looks up a column. One that is named after a metric means what the table of metrics says, unless meanings knows better.
func meaningOf(table, name string) meaning {
	for _, key := range []string{table + "/" + name, name} {
		if m, ok := meanings[key]; ok {
			return m
		}
	}
	c, err := claims.ParseName(name)
	if err != nil {
		return meaning{}
	}
	if m, ok := meanings[c.Metric.Name]; ok {
		return m
	}
	if c.Metric.PerOp && c.Metric.Quantile > 0 {
		return percentileMeaning(table, c.Metric.Quantile)
	}
	return metricMeaning(c.Metric)
}

func percentileMeaning(table string, quantile float64) meaning {
	m, ok := meanings[table+"/percentile"]
	if !ok {
		m = meanings["percentile"]
	}
	percent := fmt.Sprintf("%.6g %%", 100*quantile)
	return meaning{fmt.Sprintf(m.english, percent), fmt.Sprintf(m.chinese, percent)}
}

// metricMeaning returns the metric's line of the manual. Other percentiles share the line of the median, which would be wrong for them.
func metricMeaning(m claims.Metric) meaning {
	if m.Quantile > 0 && !slices.ContainsFunc(claims.Metrics, func(listed claims.Metric) bool { return listed.Name == m.Name }) {
		return percentileMeaning("times", m.Quantile)
	}
	return meaning{m.Doc, cmp.Or(inChinese(m.Doc), m.Doc)}
}
