//go:build linux && !whitewater_portable

package kube

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/streaming/pkg/httpstream/wsstream"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/kube/chaos"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// exec runs the command of a request on this machine, with another folder in place of the pod's volume.
func (s *server) exec(w http.ResponseWriter, r *http.Request) {
	streams := []wsstream.ChannelType{wsstream.ReadChannel, wsstream.WriteChannel, wsstream.WriteChannel, wsstream.WriteChannel, wsstream.IgnoreChannel}
	conn := wsstream.NewConn(map[string]wsstream.ChannelProtocolConfig{"v5.channel.k8s.io": {Binary: true, Channels: streams}})
	_, channels, err := conn.Open(w, r)
	if err != nil {
		return
	}
	defer conn.Close()
	command := r.URL.Query()["command"]
	cmd := exec.Command(command[0], command[1], strings.Replace(command[2], folder, s.volume, 1))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = channels[0], channels[1], channels[2]
	if cmd.Run() == nil {
		fmt.Fprint(channels[3], `{"status": "Success"}`)
	}
}

// A store from a target file runs in pods, with the levers of the agents and of Chaos Mesh. Nothing of it is left.
func TestStoreInPods(t *testing.T) {
	tier.Slow(t, "it copies the test's program to pods")
	s := &server{volume: t.TempDir()}
	s.onExec = s.exec
	connect(t, s)
	store := &target.Store{Name: "test", Folder: filepath.Dir(os.Args[0]), Ports: []string{"client"}}
	store.Command = []string{"{here}/" + filepath.Base(os.Args[0]), "listen", "{address}"}
	spec := cluster.Spec{Nodes: 3, Dir: t.TempDir(), Kube: &cluster.Kube{Context: "here"}, Site: OpenSite, Disks: true}
	c, err := store.Driver("").Launch(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if _, ok := c.Disks.(*chaos.Disks); !ok || c.Packets == nil || c.Network == nil || c.Clock == nil || c.Post == nil {
		t.Errorf("levers are missing: %+v", c)
	}
	if err := c.Process.Pause(t.Context(), "n1"); err != nil || c.Process.State("n1") != "paused" {
		t.Errorf("n1 is %s: %v", c.Process.State("n1"), err)
	}
	if err := c.Process.Kill(t.Context(), "n2"); err != nil || c.Status(t.Context(), "n2").Up || !c.Status(t.Context(), "n3").Up {
		t.Errorf("n2 is %s, and n3 is %s: %v", c.Process.State("n2"), c.Process.State("n3"), err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	if log, err := os.ReadFile(filepath.Join(spec.NodesDir(), "n3", "member.log")); !strings.HasPrefix(string(log), "in "+s.volume) {
		t.Errorf("n3's log: %q, %v", log, err)
	}
	if left, err := os.ReadDir(s.volume); err != nil || len(left) > 0 || len(s.objects) > 0 {
		t.Errorf("left: %v, %v, %v", left, s.objects, err)
	}
}

// Workers of a hunt need only the pods of the Indexed Job.
func TestSiteWithoutMembers(t *testing.T) {
	tier.Slow(t, "it copies the test's program to pods")
	s := &server{volume: t.TempDir()}
	s.onExec = s.exec
	connect(t, s)
	spec := cluster.Spec{Dir: t.TempDir(), Kube: &cluster.Kube{Context: "here", Generators: 2}}
	if err := os.Mkdir(spec.NodesDir(), 0o755); err != nil {
		t.Fatal(err)
	}
	site, err := OpenSite(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	for i := range 2 {
		pod, err := site.Outpost(t.Context(), i)
		if err != nil || !strings.Contains(pod.Describe().Name, fmt.Sprintf("-%d-x7k2p", i)) {
			t.Errorf("outpost %d isn't that pod of the Job: %v", i, err)
		}
	}
	if err := site.Close(); err != nil || slices.Contains(s.used, "create apps/statefulsets") || len(s.objects) > 0 {
		t.Errorf("%v; used: %v; left: %v", err, s.used, s.objects)
	}
}
