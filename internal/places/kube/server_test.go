package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/whitewater-kv/whitewater/cluster"
)

// server answers as an API server whose pods run as soon as there is a StatefulSet or a Job for them.
type server struct {
	refuse string // "create jobs"
	// If onExec isn't nil, it runs the commands of pods, which then have the address of this machine and this folder as their volume.
	onExec http.HandlerFunc
	volume string

	mu      sync.Mutex
	used    []string // "create batch/jobs"
	objects map[string]map[string]any
}

var verbs = map[string]string{http.MethodPost: "create", http.MethodGet: "list", http.MethodPatch: "patch", http.MethodDelete: "delete"}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if s.onExec != nil && strings.HasSuffix(r.URL.Path, "/exec") {
		s.onExec(w, r)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	w.Header().Set("Content-Type", "application/json")
	path := strings.Split(strings.Trim(r.URL.Path, "/"), "/") // apis/batch/v1/namespaces/tests/jobs/NAME, or api/v1/…
	group := ""
	if path[0] == "apis" {
		group, path = path[1], path[1:]
	}
	if path = path[2:]; len(path) == 0 {
		fmt.Fprint(w, `{"resources": [{"name": "jobs", "kind": "Job"}, {"name": "jobs/status", "kind": "Job"}, {"name": "statefulsets", "kind": "StatefulSet"}]}`)
		return
	}
	verb, resource := verbs[r.Method], path[2]
	s.used = append(s.used, verb+" "+group+"/"+resource)
	switch {
	case s.refuse == verb+" "+resource:
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, `{"kind": "Status", "apiVersion": "v1", "status": "Failure", "reason": "Forbidden", "code": 403, "message": "may not %s"}`, s.refuse)
	case verb == "create":
		var o map[string]any
		if err := json.NewDecoder(r.Body).Decode(&o); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		o["metadata"].(map[string]any)["uid"] = "id of " + resource
		s.objects[resource] = o
		_ = json.NewEncoder(w).Encode(o)
	case verb == "patch":
		var change struct{ Spec map[string]any }
		if err := json.NewDecoder(r.Body).Decode(&change); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		maps.Copy(s.objects[resource]["spec"].(map[string]any), change.Spec)
		_ = json.NewEncoder(w).Encode(s.objects[resource])
	case verb == "delete":
		delete(s.objects, resource)
		fmt.Fprint(w, `{"kind": "Status", "apiVersion": "v1", "status": "Success"}`)
	case resource == "pods":
		_ = json.NewEncoder(w).Encode(s.pods())
	default:
		fmt.Fprint(w, `{"kind": "List", "apiVersion": "v1", "items": []}`)
	}
}

func (s *server) pods() map[string]any {
	items := []any{}
	for _, owner := range []struct{ resource, count, suffix string }{{"jobs", "parallelism", "-x7k2p"}, {"statefulsets", "replicas", ""}} {
		o := s.objects[owner.resource]
		if o == nil {
			continue
		}
		for i := range int(o["spec"].(map[string]any)[owner.count].(float64)) {
			meta := map[string]any{"name": fmt.Sprintf("%s-%d%s", o["metadata"].(map[string]any)["name"], i, owner.suffix)}
			if owner.resource == "jobs" {
				meta["annotations"] = map[string]any{"batch.kubernetes.io/job-completion-index": fmt.Sprint(i)}
			}
			ip := fmt.Sprintf("192.0.2.%d", len(items))
			if s.onExec != nil {
				ip = "127.0.0.1"
			}
			items = append(items, map[string]any{"kind": "Pod", "apiVersion": "v1", "metadata": meta,
				"status": map[string]any{
					"podIP":             "2001:db8::1",
					"podIPs":            []any{map[string]any{"ip": "2001:db8::1"}, map[string]any{"ip": ip}},
					"containerStatuses": []any{map[string]any{"name": container, "state": map[string]any{"running": map[string]any{}}}}}})
		}
	}
	return map[string]any{"kind": "PodList", "apiVersion": "v1", "items": items}
}

// connect writes a kubeconfig for the server, and opens a client.
func connect(t *testing.T, s *server) *Client {
	t.Helper()
	s.objects = map[string]map[string]any{}
	web := httptest.NewServer(s)
	t.Cleanup(web.Close)
	file := filepath.Join(t.TempDir(), "config")
	config := fmt.Sprintf(`{"clusters": [{"name": "c", "cluster": {"server": %q}}], "contexts": [{"name": "here", "context": {"cluster": "c", "namespace": "tests"}}]}`, web.URL)
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("KUBECONFIG", file)
	c, err := Open("here", "")
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// The Role in the documentation allows everything that a run does, and nothing else.
func TestRole(t *testing.T) {
	text, err := os.ReadFile("../../../docs/KUBERNETES.md")
	if err != nil {
		t.Fatal(err)
	}
	_, after, _ := strings.Cut(string(text), "```yaml\n")
	example, _, _ := strings.Cut(after, "```")
	var role rbacv1.Role
	if err := yaml.UnmarshalStrict([]byte(example), &role); err != nil {
		t.Fatal(err)
	}
	var allowed []string
	for _, rule := range role.Rules {
		for _, resource := range rule.Resources {
			for _, verb := range rule.Verbs {
				allowed = append(allowed, verb+" "+rule.APIGroups[0]+"/"+resource)
			}
		}
	}

	s := &server{}
	c := connect(t, s)
	p, err := c.Launch(context.Background(), cluster.Kube{Context: "here"}, 3, nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []pod{{p.Name + "-0", "192.0.2.0"}, {p.Name + "-1", "192.0.2.1"}, {p.Name + "-2", "192.0.2.2"}}
	if !slices.Equal(p.all, want) || p.Owner["uid"] != "id of jobs" {
		t.Errorf("pods %q, which belong to %v; want %q", p.all, p.Owner, want)
	}
	if err := p.Close(); err != nil || len(s.objects) > 0 {
		t.Errorf("left %v: %v", s.objects, err)
	}
	// The server here has no pods to connect to, needs no extension of the deadline so soon, and reports no problems.
	used := append(s.used, "get /pods/exec", "create /pods/exec", "get /pods/portforward", "create /pods/portforward", "patch batch/jobs", "list /events")
	slices.Sort(used)
	slices.Sort(allowed)
	if used = slices.Compact(used); !slices.Equal(used, allowed) {
		t.Errorf("a run does\n%q, and the Role allows\n%q", used, allowed)
	}
}

// Load generators get pods of their own, which come after the members' in order of their index, wherever they are in Kubernetes' list.
func TestGeneratorPods(t *testing.T) {
	s := &server{}
	c := connect(t, s)
	p, err := c.Launch(context.Background(), cluster.Kube{Context: "here", Generators: 2}, 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	want := []pod{{p.Name + "-0", "192.0.2.2"}, {p.Name + "-0-x7k2p", "192.0.2.0"}, {p.Name + "-1-x7k2p", "192.0.2.1"}}
	if !slices.Equal(p.all, want) {
		t.Errorf("got %q, want %q", p.all, want)
	}
	if err := p.Close(); err != nil || len(s.objects) > 0 {
		t.Errorf("left %v: %v", s.objects, err)
	}
}

// If nothing was created, there is nothing to remove. Otherwise, it is removed.
func TestMissingRights(t *testing.T) {
	for refuse, want := range map[string][]string{
		"create jobs":         {"create batch/jobs"},
		"create statefulsets": {"create batch/jobs", "create apps/statefulsets", "delete apps/statefulsets", "delete batch/jobs", "list /pods"},
	} {
		s := &server{refuse: refuse}
		c := connect(t, s)
		var notes []string
		_, err := c.Launch(context.Background(), cluster.Kube{Context: "here"}, 3, func(kind, _ string) error { notes = append(notes, kind); return nil })
		if err == nil || !strings.Contains(err.Error(), "start pods in namespace tests: may not "+refuse+" (docs/KUBERNETES.md") {
			t.Errorf("%s: %v", refuse, err)
		}
		if !slices.Equal(s.used, want) || !slices.Equal(notes, []string{Created, Removed}) {
			t.Errorf("%s: did %q, and noted %q", refuse, s.used, notes)
		}
	}
}

// cleanup needs nothing but the note of a killed run.
func TestRemove(t *testing.T) {
	s := &server{}
	c := connect(t, s)
	t.Chdir(filepath.Dir(os.Getenv("KUBECONFIG")))
	t.Setenv("KUBECONFIG", "config")
	var note string
	p, err := c.Launch(context.Background(), cluster.Kube{Context: "here"}, 1, func(_, what string) error { note = what; return nil })
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	if _, err := Remove(context.Background(), note); err != nil || len(s.objects) > 0 {
		t.Errorf("left %v: %v", s.objects, err)
	}
	if err := p.Close(); err != nil {
		t.Error(err)
	}
}

func TestUnknownContext(t *testing.T) {
	connect(t, &server{})
	_, err := Open("there", "")
	if err == nil || !strings.HasPrefix(err.Error(), `no context "there" in `) || !strings.HasSuffix(err.Error(), "allowed: here, in-cluster") {
		t.Errorf("%v", err)
	}
}

// A pod that doesn't run says why.
func TestProblem(t *testing.T) {
	for _, c := range []struct {
		status, want string
		hopeless     bool
	}{
		{`{"podIP": "192.0.2.1", "containerStatuses": [{"name": "member", "state": {"running": {}}}]}`, "", false},
		{`{"phase": "Pending"}`, "pod p is pending", false},
		{`{"phase": "Pending", "podIP": "192.0.2.1", "containerStatuses": [{"name": "proxy", "state": {"running": {}}}]}`, "pod p is pending", false},
		{`{"phase": "Pending", "containerStatuses": [{"name": "member", "state": {"waiting": {"reason": "ContainerCreating"}}}]}`, "pod p is pending", false},
		{`{"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "0/3 nodes are available"}]}`,
			"pod p: Unschedulable: 0/3 nodes are available", false},
		{`{"containerStatuses": [{"name": "member", "state": {"waiting": {"reason": "ErrImagePull", "message": "not found"}}}]}`, "pod p: ErrImagePull: not found", true},
		{`{"containerStatuses": [{"name": "member", "state": {"terminated": {"reason": "StartError", "exitCode": 128, "message": "no sh"}}}]}`,
			"pod p: its container exited with code 128: StartError: no sh", true},
	} {
		pod := corev1.Pod{}
		pod.Name = "p"
		if err := json.Unmarshal([]byte(c.status), &pod.Status); err != nil {
			t.Fatal(err)
		}
		if why, hopeless := problem(&pod); why != c.want || hopeless != c.hopeless {
			t.Errorf("%s: %q, hopeless %v", c.status, why, hopeless)
		}
	}
}
