package scenarios

import (
	"errors"
	"io"
	"math"
	"os"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// ServerSettings returns the settings in a server's own configuration file, each on one line, by their names in lower case. It reads the file as
// etcd does: as YAML 1.1, only the first document, and the last of two settings with one name. A setting without a value is "".
func ServerSettings(file string) (map[string]string, error) {
	opened, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	data, err := io.ReadAll(io.LimitReader(opened, limitBytes+1))
	if err != nil {
		return nil, err
	}
	p, settings := newParser("configuration", file, nil), map[string]string{} // errors quote no line: it may be secret
	if root := p.firstDocument(data); root != nil && root.Tag != nullTag {
		p.addSettings(root, settings, 0)
	}
	return settings, p.err()
}

const (
	nullTag = "!!null"
	// maxMerges limits how deeply mappings are merged into each other, because one may contain itself.
	maxMerges = 3
)

// firstDocument returns nil if the file is empty or has a problem.
func (p *parser) firstDocument(data []byte) *yaml.Node {
	if len(data) > limitBytes {
		return p.document(data) // which reports that
	}
	var doc yaml.Node
	err := yaml.NewDecoder(strings.NewReader(string(data))).Decode(&doc)
	if err != nil && !errors.Is(err, io.EOF) {
		p.syntax(err)
	}
	if err != nil || len(doc.Content) == 0 {
		return nil
	}
	return p.withinLimit(resolve(doc.Content[0]))
}

func (p *parser) addSettings(n *yaml.Node, settings map[string]string, depth int) {
	if n.Kind != yaml.MappingNode {
		p.problem(n, "the configuration must have fields, as in name: value")
		return
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], resolve(n.Content[i+1])
		switch {
		case key.Tag != "!!merge":
			settings[strings.ToLower(key.Value)] = asFlagValue(value)
		case depth == maxMerges:
			p.problem(key, "too many mappings are merged here")
			return
		case value.Kind == yaml.SequenceNode:
			for j := len(value.Content) - 1; j >= 0 && len(p.problems) == 0; j-- { // the first one wins
				p.addSettings(resolve(value.Content[j]), settings, depth+1)
			}
		default:
			p.addSettings(value, settings, depth+1)
		}
		if len(p.problems) > 0 {
			return
		}
	}
}

// The Booleans of YAML 1.1.
var (
	yamlTrue  = regexp.MustCompile(`^(y|Y|yes|Yes|YES|on|On|ON|true|True|TRUE)$`)
	yamlFalse = regexp.MustCompile(`^(n|N|no|No|NO|off|Off|OFF|false|False|FALSE)$`)
)

// asFlagValue spells Booleans and whole numbers, such as "yes" and "8e9", as flags need them.
func asFlagValue(n *yaml.Node) string {
	var whole int64
	var number float64
	switch plain := n.Kind == yaml.ScalarNode && n.Style == 0; {
	case n.Tag == nullTag:
		return ""
	case plain && yamlTrue.MatchString(n.Value):
		return "true"
	case plain && yamlFalse.MatchString(n.Value):
		return "false"
	case n.Tag == "!!int" && n.Decode(&whole) == nil:
		return strconv.FormatInt(whole, 10)
	case n.Tag == "!!float" && n.Decode(&number) == nil && number == math.Trunc(number):
		return strconv.FormatFloat(number, 'f', -1, 64)
	}
	return oneLine(n)
}
