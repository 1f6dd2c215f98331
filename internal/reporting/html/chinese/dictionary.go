package chinese

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"
)

//go:embed *.txt
var files embed.FS

// dictionary has all sentences.
type dictionary struct {
	words  map[string]string      // single words
	fixed  map[string]string      // other texts without values
	byWord map[string][]*sentence // the others, by a word that few of them have; "" = without words
}

// sentence is one with values, and its translation.
type sentence struct {
	texts   []string // between the values
	size    int      // of the texts together, in bytes
	kinds   []string // of the values: "%d", rest
	names   []string // of the values, in the translation: "$1", rest
	chinese []string // the translation: texts, and names of values
	word    string   // the one by which the sentence is found
	rank    int      // its place in the order in which sentences are tried
	form    func() *regexp.Regexp
}

// rest stands for the rest of a sentence.
const rest = "…"

// split cuts a text at its values, which are rest, or a sign and one of some letters. There is one more text than there are values. A
// regular expression would take three times as long, for each report.
func split(text string, sign byte, letters string) (texts, values []string) {
	from := 0
	for at := 0; at < len(text)-1; at++ {
		size := 2
		if text[at] == rest[0] && strings.HasPrefix(text[at:], rest) {
			size = len(rest)
		} else if text[at] != sign || strings.IndexByte(letters, text[at+1]) < 0 {
			continue
		}
		texts, values = append(texts, text[from:at]), append(values, text[at:at+size])
		from, at = at+size, at+size-1
	}
	return append(texts, text[from:]), values
}

// splitEnglish cuts a sentence at its values, and returns their kinds.
func splitEnglish(text string) (texts, kinds []string) { return split(text, '%', "dxqstw") }

// splitChinese cuts a translation at its values, and returns their names.
func splitChinese(text string) (texts, names []string) { return split(text, '$', "123456789") }

// forms are the regular expressions of the kinds of values.
var forms = map[string]string{
	"%d": `([−-]?\d[\d,]*)`, "%x": `([0-9a-f]+)`, "%q": `("(?:[^"\\]|\\.)*"…?)`, "%s": `(.*?)`, "%t": `(.*?)`, "%w": `(.*?)`, rest: `(.*)`,
}

// load reads the files once.
var load = sync.OnceValue(func() *dictionary {
	d := &dictionary{words: map[string]string{}, fixed: map[string]string{}, byWord: map[string][]*sentence{}}
	var all []*sentence
	for english, chinese := range read() {
		switch texts, kinds := splitEnglish(english); {
		case len(kinds) > 0:
			all = append(all, newSentence(texts, kinds, chinese))
		case strings.Contains(english, " "):
			d.fixed[english] = chinese
		default:
			d.words[english] = chinese
		}
	}
	slices.SortFunc(all, func(a, b *sentence) int {
		return cmp.Or(a.turn()-b.turn(), b.size-a.size, slices.Compare(a.texts, b.texts), slices.Compare(a.kinds, b.kinds))
	})
	count := map[string]int{}
	wordsOf := make([][]string, len(all))
	for i, s := range all {
		wordsOf[i] = s.words()
		for _, word := range wordsOf[i] {
			count[word]++
		}
	}
	for i, s := range all {
		s.rank = i
		if some := wordsOf[i]; len(some) > 0 {
			s.word = slices.MinFunc(some, func(a, b string) int { return cmp.Or(count[a]-count[b], len(b)-len(a)) })
		}
		d.byWord[s.word] = append(d.byWord[s.word], s)
	}
	return d
})

// read returns the English texts of all files with their translations.
func read() map[string]string {
	all := map[string]string{}
	names, err := fs.Glob(files, "*.txt")
	if err != nil {
		panic(err)
	}
	for _, name := range names {
		data, err := files.ReadFile(name)
		if err != nil {
			panic(fmt.Sprintf("the translations are embedded: %v", err))
		}
		english := ""
		for i, line := range strings.Split(string(data), "\n") {
			chinese, indented := strings.CutPrefix(line, "\t")
			switch {
			case line == "" || line[0] == '#':
			case !indented && english == "":
				english = line
			case indented && english != "":
				for _, one := range variants(english) {
					all[one] = chinese
				}
				english = ""
			default:
				panic(fmt.Sprintf("%s:%d: each sentence must be followed by its translation", name, i+1))
			}
		}
	}
	return all
}

// variants are the sentence with and without each s in parentheses.
func variants(english string) []string {
	before, after, found := strings.Cut(english, "(s)")
	if !found {
		return []string{english}
	}
	var all []string
	for _, end := range variants(after) {
		all = append(all, before+end, before+"s"+end)
	}
	return all
}

func newSentence(texts, kinds []string, chinese string) *sentence {
	s := &sentence{texts: texts, kinds: kinds}
	s.size = len(strings.Join(s.texts, ""))
	number := 0
	for _, kind := range s.kinds {
		if kind == rest {
			s.names = append(s.names, rest)
			continue
		}
		number++
		s.names = append(s.names, fmt.Sprintf("$%d", number))
	}
	between, names := splitChinese(chinese)
	for i, name := range names {
		s.chinese = append(s.chinese, between[i], name)
	}
	s.chinese = append(s.chinese, between[len(names)])
	s.form = sync.OnceValue(func() *regexp.Regexp {
		form := "(?s)^" + regexp.QuoteMeta(s.texts[0])
		for i, kind := range s.kinds {
			form += forms[kind] + regexp.QuoteMeta(s.texts[i+1])
		}
		return regexp.MustCompile(form + "$")
	})
	return s
}

// words are those of the sentence itself, without any that a value may touch.
func (s *sentence) words() []string {
	const value = "ǃ" // a letter that no sentence has
	return slices.DeleteFunc(words(strings.Join(s.texts, value)), func(word string) bool { return strings.Contains(word, value) })
}

// turn orders sentences: first those that stand around others, then those that don't begin with a value.
func (s *sentence) turn() int {
	switch {
	case slices.Contains(s.kinds, rest):
		return 0
	case s.texts[0] != "":
		return 1
	}
	return 2
}
