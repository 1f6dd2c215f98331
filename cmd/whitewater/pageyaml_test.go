package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	acceptedfindings "github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// checkYAML recognizes a file, or a part of one, by its top-level fields, and parses it. A file of no known kind is an error.
func checkYAML(t *testing.T, text string) error {
	var document any
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		return err
	}
	if list, isList := document.([]any); isList && len(list) > 0 {
		return checkYAMLList(text, list[0])
	}
	fields, _ := document.(map[string]any)
	switch {
	case fields["jobs"] != nil:
		return checkWorkflow(text)
	case fields["kind"] == "Role":
		rules, err := yaml.Marshal(fields["rules"])
		return errors.Join(err, checkPermissions(string(rules)))
	case fields["hosts"] != nil:
		_, err := scenarios.LoadHosts(exampleFile(t, text))
		return err
	case fields["scenarios"] != nil:
		_, err := scenarios.ParseMatrix("example.yaml", []byte(text), names())
		return err
	case hunt.IsSeed([]byte(text)):
		return hunt.CheckSeed("example.yaml", []byte(text))
	case allListed(fields, fieldTable(t, "scenario-files.md")):
		file := exampleFile(t, completed(withExamplesFound(t, text), fields, map[string]string{"version": "1"}))
		_, err := newRunner().Check(t.Context(), runner.Request{Name: file, Anywhere: true})
		return err
	case allListed(fields, fieldTable(t, "target-files.md")):
		_, err := scenarios.ParseTarget("example.yaml", []byte(completed(text, fields, restOfTarget(fields))), names())
		return err
	case strings.Contains(text, "script:"):
		return checkGitLabJobs(text)
	}
	return errNoKind
}

var errNoKind = errors.New("this YAML is of no known kind: a field is misspelled, or checkYAML needs another case")

func checkYAMLList(text string, first any) (err error) {
	fields, _ := first.(map[string]any)
	switch {
	case fields["title"] != nil:
		_, err = acceptedfindings.Parse("example.yaml", []byte(text))
	case fields["apiGroups"] != nil:
		err = checkPermissions(text)
	case fields["run"] != nil, fields["uses"] != nil:
		var steps []workflowStep
		err = yaml.Unmarshal([]byte(text), &steps)
		err = errors.Join(err, checkSteps(steps))
	default:
		err = errNoKind
	}
	return err
}

// fieldTable returns the table of fields of a reference page. The tests of package scenarios keep it up to date.
func fieldTable(t *testing.T, page string) string {
	text, err := os.ReadFile(filepath.Join("../../docs/reference", page))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "<!-- fields -->")
	table, _, _ := strings.Cut(rest, "<!-- /fields -->")
	return table
}

// allListed reports whether there are fields, and a reference table has a row for each of them.
func allListed(fields map[string]any, table string) bool {
	for name := range fields {
		if !strings.Contains(table, "| `"+name+"` |") && !strings.Contains(table, "| **`"+name+"`** |") {
			return false
		}
	}
	return len(fields) > 0
}

// restOfTarget returns the fields that a part of a target file may leave out.
func restOfTarget(fields map[string]any) map[string]string {
	if fields["version"] != nil { // the file is whole
		return nil
	}
	rest := map[string]string{"version": "1", "command": "[kv]", "ports": "[client, raft]", "api": "http"}
	if fields["compose"] != nil {
		delete(rest, "command")
	}
	if fields["api"] != "redis" {
		rest["read"], rest["write"] = "GET /{key}", "PUT /{key} {value}"
	}
	return rest
}

// completed adds to a text those of the defaults that aren't among its fields. They come last, so errors have the lines of the example.
func completed(text string, fields map[string]any, defaults map[string]string) string {
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if fields[name] == nil {
			text += name + ": " + defaults[name] + "\n"
		}
	}
	return text
}

// withExamplesFound makes the paths of example stores absolute. Pages give them from the root of the repository.
func withExamplesFound(t *testing.T, text string) string {
	stores, err := filepath.Abs("../../examples/stores")
	if err != nil {
		t.Fatal(err)
	}
	return strings.ReplaceAll(text, " examples/stores/", " "+stores+"/")
}

func exampleFile(t *testing.T, text string) (path string) {
	return filepath.Join(dirWith(t, "example.yaml", text), "example.yaml")
}

// checkPermissions parses the rules of a Kubernetes Role.
func checkPermissions(text string) error {
	var rules []struct {
		APIGroups        []string `yaml:"apiGroups"`
		Resources, Verbs []string
	}
	decoder := yaml.NewDecoder(strings.NewReader(text))
	decoder.KnownFields(true)
	return decoder.Decode(&rules)
}

// checkGitLabJobs parses the calls of Whitewater in the jobs' scripts.
func checkGitLabJobs(text string) error {
	var jobs map[string]struct{ Script []string }
	err := yaml.Unmarshal([]byte(text), &jobs)
	for _, job := range jobs {
		err = errors.Join(err, checkCommands(strings.Join(job.Script, "\n")))
	}
	return err
}

// workflowStep is a step of a job in GitHub Actions.
type workflowStep struct {
	Uses, Run string
	With      map[string]string
}

func checkWorkflow(text string) error {
	var workflow struct {
		Jobs map[string]struct{ Steps []workflowStep }
	}
	err := yaml.Unmarshal([]byte(text), &workflow)
	for _, job := range workflow.Jobs {
		err = errors.Join(err, checkSteps(job.Steps))
	}
	return err
}

// checkSteps parses the calls of Whitewater in the steps' scripts, and the inputs of its action.
func checkSteps(steps []workflowStep) (err error) {
	for _, step := range steps {
		err = errors.Join(err, checkCommands(step.Run))
		if strings.Contains(step.Uses, "/whitewater@") {
			err = errors.Join(err, checkActionInputs(step.With))
		}
	}
	return err
}

// workflowExpression matches what GitHub replaces before the action runs.
var workflowExpression = regexp.MustCompile(`\$\{\{.*?\}\}`)

func checkActionInputs(inputs map[string]string) error {
	data, err := os.ReadFile("../../action.yml")
	if err != nil {
		return err
	}
	var action struct{ Inputs map[string]any }
	if err := yaml.Unmarshal(data, &action); err != nil {
		return err
	}
	for name := range inputs {
		if action.Inputs[name] == nil {
			return fmt.Errorf("the action has no input %q", name)
		}
	}
	usual := "run"
	if inputs["base"] != "" {
		usual = "hunt"
	}
	line := strings.Join([]string{"whitewater", cmp.Or(inputs["command"], usual), inputs["scenario"], inputs["args"]}, " ")
	_, err = parseCommand(workflowExpression.ReplaceAllString(line, "1"))
	return err
}
