package documented

import (
	"context"
	"io"
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/clients/program"
	"github.com/whitewater-kv/whitewater/cluster/clustertest"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
	"github.com/whitewater-kv/whitewater/workloads"
)

// The functions.
var (
	_ func(*testing.T, whitewater.Config) *reports.Summary = whitewater.Test

	_ func(context.Context, *history.History, []string, checker.Limits) []checker.Result = checker.Judge
	_ func([]checker.Result) checker.Verdict                                             = checker.Overall
	_ func(string, *history.History, verdict.Limits) *check.Findings                     = check.NewFindings
	_ func(string, ...int) verdict.Finding                                               = verdict.OfOps

	_ func(io.Reader, io.Writer, []history.Kind, bool, func(clients.Target) (cluster.Client, error)) error = clients.Serve

	_ func(program.Client)                                               = program.Main
	_ func(io.Reader, io.Writer, program.Client) error                   = program.Serve
	_ func(error) error                                                  = program.Failed
	_ func(context.Context, string, string, string) (int, string, error) = program.HTTP
	_ func(context.Context) program.Session                              = program.SessionOf

	_ func(*testing.T, cluster.Driver, cluster.Spec)                = clustertest.Run
	_ func(context.Context, cluster.Spec) (*cluster.Cluster, error) = etcd.Launch
	_ func() bool                                                   = member.MaybeMain
	_ func(string, *slog.Logger) *local.Machine                     = local.New

	_ func(context.Context, harness.Config) (*harness.Recorded, error) = harness.Run

	_ func(context.Context, *harness.Recorded, *scenarios.Scenario, harness.Keep, reports.Options) (*reports.Summary, error) = harness.Judge

	_ func(*scenarios.Scenario, int) *scenarios.Scenario = campaign.Nth
	_ func(int) string                                   = campaign.Mark
	_ func(string) (*history.History, error)             = history.ParseHistory
	_ func() *scenarios.Scenario                         = scenarios.Default
	_ func(string) ([]store.Entry, error)                = store.List
)

// The catalogs, and other variables and constants.
var (
	_ []checker.Checker    = checker.All
	_ []nemesis.Fault      = nemesis.All
	_ []workloads.Workload = workloads.All

	_ = []cluster.Driver{etcd.Driver, memkv.Driver}
	_ = []checker.Verdict{checker.Unknown, checker.Pass, checker.Fail, checker.Skipped}
	_ = []harness.Keep{harness.KeepFailed, harness.KeepNever, harness.KeepAlways}
	_ = []history.Effect{history.Freezes, history.Replaces}
	_ = []history.Kind{history.Get, history.Put}
	_ = []history.Outcome{history.OK}
	_ = []nemesis.Lever{nemesis.Links, nemesis.Processes}
	_ = history.Effects

	// A machine of one's own gives its file operations these kinds.
	_ = []any{
		machine.FileCreate, machine.FileWrite, machine.FileTruncate, machine.FileAllocate, machine.FileSync, machine.FileSyncDir, machine.FileSyncAll,
		machine.FileRename, machine.FileLink, machine.FileUnlink, machine.FileMkdir,
	}
)

func TestTypes(t *testing.T) {
	has[whitewater.Config](t, "Accepted Build Change Dir Driver Env Scenario Simulate Target")

	has[checker.Limits](t, "")
	has[checker.Result](t, "")
	has[check.Follower](t, "")
	has[check.Findings](t, "Done Fail")

	has[cluster.Client](t, "")
	has[cluster.Cluster](t, "Clock Close Disks Files Limits Messages Network Packets Process Snapshots")
	has[cluster.Driver](t, "Launch Name")
	has[cluster.Network](t, "")
	has[cluster.Process](t, "Pause Resume State")
	has[cluster.Site](t, "Machines")
	has[cluster.Spec](t, "AuthToken Dir Disks Log Nodes NodesDir Packets Site Snapshots TLS Written")
	has[clients.Target](t, "TLS URL")

	has[program.Client](t, "Append CAS Delete ExactlyOnce Get GetList GetLocal Put Status Watch")
	has[program.Event](t, "")
	has[program.Member](t, "")
	has[program.Result](t, "Aborted Found Modified Revision Swapped Value")
	has[program.Session](t, "Client Sequence")
	has[program.Status](t, "Leader")
	has[program.TLSFiles](t, "")
	has[program.Target](t, "Endpoint Level Members Node URL")

	has[local.Machine](t, "Close Start")
	has[machine.Clock](t, "")
	has[machine.Command](t, "")
	has[machine.Disk](t, "")
	has[machine.FileOp](t, "")
	has[machine.Machine](t, "")
	has[machine.Process](t, "")

	has[harness.Config](t, "Driver Scenario Store")
	has[harness.Recorded](t, "History")
	has[campaign.Campaign](t, "Budget Conduct Run")
	has[campaign.Job](t, "Name Scenario")
	has[campaign.Outcome](t, "Document Exit Table Text Write")
	has[campaign.Result](t, "Err Exit Violated")
	has[campaign.Strategy](t, "")

	has[history.Fault](t, "Name Nodes TookEffect")
	has[history.Header](t, "Member")
	has[history.History](t, "Faults MayHave Ops")
	has[history.KV](t, "Key Value")
	has[history.NodeID](t, "")
	has[history.Op](t, "Call ID Node Request Result Return")
	has[history.Request](t, "Key Kind Value")
	has[history.Result](t, "Error Header KVs Outcome")

	has[nemesis.Fault](t, "Effects Inject Levers Name Verify")
	has[nemesis.Heal](t, "")
	has[nemesis.Hit](t, "Nodes")

	has[reports.Options](t, "")
	has[reports.Summary](t, "Verdict")

	has[scenarios.Faults](t, "At Overtime Random")
	has[scenarios.Load](t, "Clients Duration Rate Warmup Workloads")
	has[scenarios.Scenario](t, "Checks Faults Load Seed Target")
	has[scenarios.Step](t, "Do For T Target")
	has[scenarios.Target](t, "Binary Name")
	_ = scenarios.Load{}.Clients.N

	has[workloads.Generator](t, "")
	has[workloads.Params](t, "Keys Run")
	has[workloads.Workload](t, "Name New Params Prefix Requests")
}

// has fails the test unless a type has all these fields and methods.
func has[T any](t *testing.T, members string) {
	t.Helper()
	typ := reflect.TypeFor[T]()
	for _, name := range strings.Fields(members) {
		_, found := reflect.PointerTo(typ).MethodByName(name)
		switch {
		case found:
		case typ.Kind() == reflect.Struct:
			_, found = typ.FieldByName(name)
		default:
			_, found = typ.MethodByName(name)
		}
		if !found {
			t.Errorf("the manual shows %s.%s, which doesn't exist", typ, name)
		}
	}
}
