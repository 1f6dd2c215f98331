package chaos

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"go.yaml.in/yaml/v3"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// The definitions of Chaos Mesh's resources come with its Go module: 4 MB to download, 20 MB in the module cache.
const (
	definitions = "github.com/chaos-mesh/chaos-mesh@v0.9.1-0.20260902003049-47411975a8cb"
	hash        = "h1:0TeWmCELKreoLAXuoPaO2qpJe73foDgOoyU3fdKQN4A="
)

// fetched returns the folder with the definitions.
func fetched(t *testing.T) string {
	download := exec.Command("go", "mod", "download", "-json", definitions)
	download.Dir = t.TempDir() // outside of this module, whose requirements don't matter
	out, err := download.Output()
	var module struct{ Dir, Sum, Error string }
	if json.Unmarshal(out, &module) != nil || err != nil {
		t.Fatalf("download the definitions of Chaos Mesh's resources: %v\n%s", err, out)
	}
	if module.Sum != hash {
		t.Fatalf("%s has the hash %s, want %s", definitions, module.Sum, hash)
	}
	return filepath.Join(module.Dir, "config", "crd", "bases")
}

// schemas returns the schema of each kind that this package creates. They refuse unknown fields, as the API server does.
func schemas(t *testing.T, kinds ...string) map[string]*jsonschema.Schema {
	folder, all := fetched(t), map[string]*jsonschema.Schema{}
	for _, kind := range kinds {
		text, err := os.ReadFile(filepath.Join(folder, "chaos-mesh.org_"+strings.ToLower(kind)+".yaml"))
		if err != nil {
			t.Fatal(err)
		}
		var definition struct {
			Spec struct {
				Group    string
				Names    struct{ Kind, Plural string }
				Versions []struct {
					Name   string
					Schema struct {
						OpenAPI map[string]any `yaml:"openAPIV3Schema"`
					}
				}
			}
		}
		if err := yaml.Unmarshal(text, &definition); err != nil {
			t.Fatal(err)
		}
		s := definition.Spec
		if s.Names.Kind != kind || s.Names.Plural != (fault{kind: kind}).resource() || s.Group+"/"+s.Versions[0].Name != version {
			t.Fatalf("%s is %+v", kind, s.Names)
		}
		schema := s.Versions[0].Schema.OpenAPI
		closeObjects(schema)
		compiler := jsonschema.NewCompiler()
		if err := compiler.AddResource(kind, decoded(t, schema)); err != nil {
			t.Fatal(err)
		}
		if all[kind], err = compiler.Compile(kind); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// closeObjects refuses fields that an object doesn't list.
func closeObjects(schema any) {
	switch s := schema.(type) {
	case map[string]any:
		if _, lists := s["properties"].(map[string]any); lists && s["additionalProperties"] == nil {
			s["additionalProperties"] = false
		}
		for _, part := range s {
			closeObjects(part)
		}
	case []any:
		for _, part := range s {
			closeObjects(part)
		}
	}
}

// decoded returns a value as a validator expects it.
func decoded(t *testing.T, value any) any {
	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return plain
}

var mesh = Mesh{Namespace: "etcd", Run: "ww", Pods: map[history.NodeID]string{"n1": "pod-1", "n2": "pod-2", "n3": "pod-3"},
	Owner: map[string]any{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "ww", "uid": "1"}}

// faults returns each kind of fault that this package can ask for.
func faults() (all []fault) {
	for _, d := range []cluster.Disturbance{{Lose: .1}, {Lose: 1}, {Repeat: .3}, {Reorder: .3}, {Lose: .1, Repeat: .2, Reorder: .3}} {
		for _, both := range []bool{false, true} {
			all = append(all, mesh.network(cut{from: []history.NodeID{"n1"}, to: []history.NodeID{"n2", "n3"}, both: both, Disturbance: d}))
		}
	}
	disks, limits := Disks{Mesh: &mesh, Volume: "/members", Files: "/members/*/*/data/**/*"}, Limits{Mesh: &mesh}
	for _, d := range []cluster.DiskFault{{SyncDelay: 100 * time.Millisecond}, {FailWrites: true}, {FailReads: true}, {Full: true}} {
		f, _ := disks.files("n1", d)
		all = append(all, f)
	}
	return append(all, limits.rivals("n1", 4, .05))
}

// Chaos Mesh's own definitions accept every resource that this package can create.
func TestDefinitions(t *testing.T) {
	accept := schemas(t, networkChaos, ioChaos, stressChaos)
	for _, f := range faults() {
		object := mesh.object("ww-1", f)
		if err := accept[f.kind].Validate(decoded(t, object)); err != nil {
			t.Errorf("%v: %v", object, err)
		}
	}
	good := faults()[0].spec
	for _, wrong := range []struct {
		field string
		value any
		want  string
	}{
		{"action", "lose", "/spec/action"},
		{"mode", nil, "missing property 'mode'"},
		{"target", map[string]any{"mode": "all", "selector": map[string]any{"pod": "n1"}}, "additional properties 'pod' not allowed"},
		{"lose", "10", "additional properties 'lose' not allowed"},
	} {
		spec := map[string]any{}
		for name, value := range good {
			spec[name] = value
		}
		if spec[wrong.field] = wrong.value; wrong.value == nil {
			delete(spec, wrong.field)
		}
		err := accept[networkChaos].Validate(decoded(t, mesh.object("ww-1", fault{networkChaos, spec})))
		if err == nil || !strings.Contains(err.Error(), wrong.want) {
			t.Errorf("%s: got %v, want an error with %q", wrong.field, err, wrong.want)
		}
	}
}

// Kubernetes' clients only copy objects with the types of decoded JSON.
func TestPlainTypes(t *testing.T) {
	var check func(at string, value any)
	check = func(at string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for name, part := range v {
				check(at+"."+name, part)
			}
		case []any:
			for _, part := range v {
				check(at, part)
			}
		case string, bool, int64, float64:
		default:
			t.Errorf("%s is a %T", at, v)
		}
	}
	for _, f := range faults() {
		check(f.kind, mesh.object("ww-1", f))
	}
}
