package chaos

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// fake is an API server with the controllers of Chaos Mesh. They need seconds, and a failed fault stays until its rules are gone.
type fake struct {
	absent  bool   // Chaos Mesh isn't installed
	refuses bool   // the user may not use it
	silent  bool   // its controllers don't run
	refusal string // why they can't carry out faults
	stuck   bool   // they can't end them either

	mu      sync.Mutex
	objects map[string]map[string]any // by resource/name
	born    map[string]time.Time
	dying   map[string]time.Time
	calls   []string
}

const (
	carryOut = 2 * time.Second
	endAfter = time.Second
)

var errForbidden = errors.New("networkchaos.chaos-mesh.org is forbidden")

func newFake() *fake {
	return &fake{objects: map[string]map[string]any{}, born: map[string]time.Time{}, dying: map[string]time.Time{}}
}

func (f *fake) Serves(context.Context, string, string) (bool, error) { return !f.absent, nil }

func (f *fake) Create(_ context.Context, object map[string]any) error {
	if f.refuses {
		return errForbidden
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	name := object["metadata"].(map[string]any)["name"].(string)
	key := strings.ToLower(object["kind"].(string)) + "/" + name
	if f.objects[key] != nil {
		return fmt.Errorf("%s already exists", key)
	}
	f.objects[key], f.born[key] = maps.Clone(object), time.Now()
	f.calls = append(f.calls, "create "+key)
	if rules := rulesOf[object["kind"].(string)]; f.refusal != "" {
		rule := map[string]any{"source": "etcd/" + name}
		f.objects[rules+"/pod-1"] = map[string]any{"spec": map[string]any{"tcs": []any{rule, map[string]any{"source": "etcd/other"}}}}
	}
	return nil
}

func (f *fake) Get(_ context.Context, _, resource, name string) (map[string]any, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.refuses {
		return nil, errForbidden
	}
	key := resource + "/" + name
	object := f.objects[key]
	if object == nil || strings.HasPrefix(resource, "pod") {
		return object, nil
	}
	if died := f.dying[key]; !died.IsZero() && f.released(name) && time.Since(died) >= endAfter {
		delete(f.objects, key)
		f.calls = append(f.calls, "gone "+key)
		return nil, nil
	}
	return f.reported(object, key), nil
}

// released reports whether the controllers can end a fault.
func (f *fake) released(name string) bool {
	if f.stuck || f.silent {
		return false
	}
	return f.refusal == "" || !strings.Contains(fmt.Sprint(f.objects["podnetworkchaos/pod-1"], f.objects["podiochaos/pod-1"]), "etcd/"+name)
}

// reported returns an object with its status.
func (f *fake) reported(object map[string]any, key string) map[string]any {
	object = maps.Clone(object)
	done := time.Since(f.born[key]) >= carryOut
	switch {
	case f.silent:
	case f.refusal != "":
		object["status"] = experiment("False", "Not Injected/Wait", map[string]any{"type": "Failed", "operation": "Apply", "message": f.refusal})
	case done:
		object["status"] = experiment("True", "Injected", map[string]any{"type": "Succeeded", "operation": "Apply"})
	default:
		object["status"] = experiment("False", "Not Injected")
	}
	return object
}

func experiment(injected, phase string, events ...any) map[string]any {
	return map[string]any{
		"conditions": []any{map[string]any{"type": "Selected", "status": "True"}, map[string]any{"type": "AllInjected", "status": injected}},
		"experiment": map[string]any{"containerRecords": []any{map[string]any{"id": "etcd/pod-1", "phase": phase, "events": events}}},
	}
}

func (f *fake) Patch(_ context.Context, _, resource, name string, fields map[string]any) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	key := resource + "/" + name
	if f.objects[key] == nil {
		return errors.New("not found")
	}
	f.calls = append(f.calls, fmt.Sprint("patch ", key, " ", fields))
	f.objects[key] = maps.Clone(f.objects[key])
	maps.Copy(f.objects[key], fields)
	return nil
}

func (f *fake) Delete(_ context.Context, _, resource, name string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if key := resource + "/" + name; f.objects[key] != nil && f.dying[key].IsZero() {
		f.dying[key] = time.Now()
		f.objects[key]["metadata"] = map[string]any{"name": name, "deletionTimestamp": "2026-12-24T00:00:00Z"}
	}
	return nil
}

// left lists the faults that exist.
func (f *fake) left() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.objects)), func(key string) bool { return strings.HasPrefix(key, "pod") })
}
