package scenarios

import (
	"fmt"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/cluster/profile"
)

// presets maps names to a choice of settings, or to a list of choices.
type presets struct {
	readOnly
	to *[]profile.Preset
}

func (v presets) read(p *parser, n *yaml.Node) {
	*v.to = nil
	p.each(n, func(key, content *yaml.Node) {
		if !portForm.MatchString(key.Value) {
			p.problem(key, fmt.Sprintf("preset %q: expected a name of lower-case letters, digits, and dashes", key.Value))
		}
		preset, choices := profile.Preset{Name: key.Value}, []*yaml.Node{content}
		if content.Kind == yaml.SequenceNode && len(content.Content) > 0 {
			choices = content.Content
		}
		for _, choice := range choices {
			var s profile.Settings
			p.enter(key.Value, content, func() { presetTable(&s).read(p, resolve(choice)) })
			preset.Choices = append(preset.Choices, s)
		}
		*v.to = append(*v.to, preset)
	})
}

func presetTable(s *profile.Settings) object {
	return object{{"settings", "", texts{&s.Args}}, {"variables", "", numbers(&s.Variables)}}
}

func (v presets) form() string { return "settings by name" }

// events maps occasions to the lines of a log that faults can wait for.
type events struct {
	readOnly
	to *profile.Events
}

var logEvent = regexp.MustCompile(`^log:[^\s#"]+$`)

func checkLogEvent(text string) error {
	if _, err := regexp.Compile(strings.TrimPrefix(text, "log:")); err != nil {
		return err
	}
	return matching(logEvent, "log: and a regular expression without spaces, such as log:installed.snapshot")(text)
}

func (v events) read(p *parser, n *yaml.Node) {
	var fields object
	lists := make([][]string, len(profile.Occasions))
	for i, occasion := range profile.Occasions {
		fields = append(fields, field{occasion, "", vetted{wordList{&lists[i], "event", nil}, checkLogEvent}})
	}
	fields.read(p, n)
	*v.to = profile.Events{}
	for i, occasion := range profile.Occasions {
		(*v.to)[occasion] = lists[i]
	}
}

func (v events) form() string { return "lists by phase" }
