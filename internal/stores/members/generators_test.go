package members

import (
	"context"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// idleOutpost starts no generators.
type idleOutpost struct{ *local.Machine }

func (idleOutpost) StartPartner(context.Context, machine.Command) (cluster.Partner, error) {
	return nil, nil
}

func (idleOutpost) Lost() bool { return false }

// Six generators start at the same time on two machines. Each machine gets its files once, so no generator reads half a certificate.
func TestSharedOutposts(t *testing.T) {
	spec := cluster.Spec{Dir: t.TempDir(), Direct: true}.Complete()
	outposts := []idleOutpost{{local.New(t.TempDir(), spec.Log)}, {local.New(t.TempDir(), spec.Log)}}
	spec.Site = func(context.Context, cluster.Spec) (*cluster.Site, error) {
		return &cluster.Site{
			Machines: []machine.Machine{outposts[0], outposts[1]},
			Outpost:  func(_ context.Context, number int) (cluster.Outpost, error) { return outposts[number%2], nil },
		}, nil
	}
	member := &Member{Command: machine.Command{Name: "n1"}}
	g, err := Open(t.Context(), spec, []*Member{member})
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	if _, err := member.Reserve(t.Context(), ""); err != nil {
		t.Fatal(err)
	}

	const generators = 6
	prepared := make(chan string, generators)
	var c cluster.Cluster
	g.AddPost(&c, func(_ context.Context, m machine.Machine) (cluster.Way, error) {
		prepared <- m.Describe().Folder
		return cluster.Way{TLS: &cluster.TLSFiles{CA: m.Describe().Folder}}, nil
	})
	var starting sync.WaitGroup
	for number := range generators {
		starting.Go(func() {
			_, ways, err := c.Post(t.Context(), number, nil)
			if want := outposts[number%2].Describe().Folder; err != nil || ways["n1"].TLS.CA != want {
				t.Errorf("generator %d: got %+v, %v; want the files in %s", number, ways, err, want)
			}
		})
	}
	starting.Wait()
	if len(prepared) != len(outposts) {
		t.Errorf("prepared %d machines %d times", len(outposts), len(prepared))
	}
}
