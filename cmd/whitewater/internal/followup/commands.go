package followup

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
	"github.com/whitewater-kv/whitewater/workloads"
)

// commands are those that may follow a run that was judged by a scenario.
func (m Record) commands(run *store.Run, s *scenarios.Scenario) summary.Commands {
	if run.Bare() {
		return CheckCommands(escape.Shell(run.Path()), scenarios.Default(), s)
	}
	text, _ := run.Read(harness.ScenarioFile) // without it, there is nothing to parse
	own, err := scenarios.Parse(harness.ScenarioFile, text, scenarios.Names{})
	if err != nil {
		own = s
	}
	program, where := Invocation(), StoreOption(filepath.Dir(filepath.Dir(run.Path())))
	file := escape.Shell(run.File(harness.ScenarioFile))
	options := m.Options() + generatorsOption(m.Generators) + where
	c := CheckCommands(run.ID()+where, own, s)
	judged := strings.Join(append([]string{""}, c.Check[1:]...), " ") // replay takes none of these flags
	c.Replay, c.Longer = program+" replay "+run.ID()+options, program+" run "+file+options+judged
	if m.Elsewhere != "" {
		options = " " + m.Elsewhere + generatorsOption(m.Generators) + where
		c.Replay = program + " bench " + file + options + judged
		c.Longer = c.Replay
	}
	repeated := c.Replay
	if judged != "" {
		repeated = c.Longer
	}
	c.Several, c.UntilFail = repeated+" --repeat 5", repeated+" --repeat 10 --until-fail"
	if options == where && judged == "" { // shrink runs only on this machine, and checks as the scenario says
		c.Shrink = program + " shrink " + run.ID() + where
	}
	if t := s.Target; options == where && t.Binary == "" && t.Etcd == "" && t.Client == "" && !traits.Of(t.Name).Has(traits.Described) {
		c.Doctor = program + " doctor" + where
	}
	c.FindMax = program + " bench " + file + options + judged + " --find-max"
	if simulation.Simulated(run) { // one replay shows everything, and the machine's speed doesn't matter
		if !m.TracedServer {
			c.Stop = c.Replay
		}
		c.OtherSeed = fmt.Sprintf("%s --simulate --seed %d", c.Longer, s.Seed+1)
		c.Longer, c.Several, c.UntilFail, c.FindMax, c.Doctor = c.Longer+" --simulate", "", "", "", ""
	}
	c.Changed, c.Upgrades, c.Etcdctl = c.Longer, s.Target.Upgrades, m.Etcdctl
	if s.Faults.Overtime == 0 && runner.CanExtend(s, m.Generators) {
		c.Overtime = c.Changed + " --overtime " + units.FormatDuration(runner.DefaultOvertime)
	}
	if size := smallerValues(s.Load); size > 0 {
		c.SmallerValues = c.Changed + " --val-size " + size.String()
	}
	if ops := min(s.Load.TxnOps/2, maxTxnOps); ops > 0 {
		c.SmallerTxns = fmt.Sprintf("%s bench %s%s%s --txn-ops %d", program, file, options, judged, ops)
	}
	if flag := halfTheLoad(s); flag != "" {
		c.Lighter = c.Changed + " " + flag
	}
	if m.Elsewhere == "" && traits.Of(s.Target.Name).Has(traits.EtcdServer) {
		c.NoQuota = c.Changed + " --node-arg quota-backend-bytes=-1"
	}
	if len(s.Load.Stages) == 0 && runner.TakesRate(s) {
		c.AtRate = c.Changed
	}
	if len(s.Load.Stages) > 0 || s.Load.Total > 0 { // they decide the length and the rate
		c.Longer, c.FindMax = "", ""
	}
	return c
}

// What fits into a request to an etcd with default settings.
const (
	maxTxnOps       = 128
	maxRequestBytes = 1 << 20 // of values; etcd accepts 1.5 MiB in all
)

// smallerValues is a size of values to try after requests were too large: at most half of the old one, and small enough for etcd's default
// limit. It is 0 if the load sets no size.
func smallerValues(l scenarios.Load) units.Size {
	puts := max(l.TxnOps, 1)
	for _, name := range l.Workloads {
		if w, err := workloads.Find(name); err == nil && l.TxnOps == 0 {
			puts = max(puts, w.Params.TxnOps)
		}
	}
	return min(l.Keys.ValSize/2, units.Size(maxRequestBytes/puts))
}

// halfTheLoad is the flag that halves the rate, or the clients of a closed loop; "" if neither is possible.
func halfTheLoad(s *scenarios.Scenario) string {
	switch clients := s.Load.Clients.For(s.Target.Nodes); {
	case len(s.Load.OwnRates)+len(s.Load.OwnClients) > 0: // nothing says which workload was too much
	case s.Load.Rate > 0 && len(s.Load.Stages) == 0:
		return "--rate " + (s.Load.Rate / 2).String()
	case clients > 1:
		return fmt.Sprintf("--clients %d", clients/2)
	}
	return ""
}

// CheckCommands are those for a history, named by args. Its own scenario says how it is checked without flags, and s how it was checked.
func CheckCommands(args string, own, s *scenarios.Scenario) summary.Commands {
	c := summary.Commands{Program: Invocation(), Check: []string{Invocation() + " check " + args}, Limits: harness.LimitsOf(s)}
	had, sameClaim := judgeOptions(own), func(a, b scenarios.Claim) bool { return a.Expr == b.Expr }
	if len(s.Claims) < len(own.Claims) || !slices.EqualFunc(own.Claims, s.Claims[:len(own.Claims)], sameClaim) {
		c.Check = append(c.Check, "--no-claims")
		had = slices.DeleteFunc(had, func(flag string) bool { return strings.HasPrefix(flag, "--claim ") })
	}
	for _, flag := range judgeOptions(s) {
		if !slices.Contains(had, flag) {
			c.Check = append(c.Check, flag)
		}
	}
	return c
}

// judgeOptions are the flags that say how a scenario's history is checked.
func judgeOptions(s *scenarios.Scenario) []string {
	flags := []string{
		"--expect " + escape.Shell(s.Expect),
		"--checker-timeout " + units.FormatDuration(s.Checker.Timeout),
		"--checker-memory " + s.Checker.Memory.String(),
		fmt.Sprint("--evidence=", s.Checker.Evidence),
		fmt.Sprint("--strict=", s.Checker.Strict),
		fmt.Sprint("--lifetimes=", s.Checker.Lifetimes),
	}
	if s.Checker.Porcupine != "" {
		flags = append(flags, "--porcupine "+s.Checker.Porcupine)
	}
	if len(s.Checks) > 0 {
		flags = append(flags, "--checks "+escape.Shell(strings.Join(s.Checks, ",")))
	}
	for _, file := range s.Accepted {
		flags = append(flags, "--accepted "+escape.Shell(file))
	}
	for _, claim := range s.Claims {
		flags = append(flags, "--claim "+escape.Shell(claim.Expr))
	}
	return flags
}

// WithoutFlag removes a flag that takes a value from a command line.
func WithoutFlag(args []string, flag string) (rest []string) {
	for i := 0; i < len(args); i++ {
		if args[i] == flag {
			i++
		} else if !strings.HasPrefix(args[i], flag+"=") {
			rest = append(rest, args[i])
		}
	}
	return rest
}

// CallWith is the command that calls this program with the arguments.
func CallWith(args []string) string {
	words := []string{Invocation()}
	for _, arg := range args {
		words = append(words, escape.Shell(arg))
	}
	return strings.Join(words, " ")
}

// Invocation is how a shell finds this program again: after "go run" or "./whitewater", it isn't on the PATH.
func Invocation() string {
	const name = "whitewater"
	path, err := os.Executable()
	switch {
	case err != nil:
		return name
	case builtByGoRun(path):
		return "go run github.com/whitewater-kv/whitewater/cmd/whitewater"
	case isCommand(name, path):
		return name
	}
	return escape.Shell(os.Args[0])
}

// isCommand reports whether the PATH leads from a name to a file.
func isCommand(name, file string) bool {
	found, err := exec.LookPath(name)
	if err != nil {
		return false
	}
	a, err1 := os.Stat(found)
	b, err2 := os.Stat(file)
	return err1 == nil && err2 == nil && os.SameFile(a, b)
}

// cached is the folder of a program in Go's build cache, from where `go run` starts it the second time.
var cached = regexp.MustCompile(`^[0-9a-f]{64}-d$`)

func builtByGoRun(path string) bool {
	folder := filepath.Dir(path)
	return filepath.Base(folder) == "exe" && strings.Contains(folder, "go-build") || cached.MatchString(filepath.Base(folder))
}

// StoreOption is the flag that leads to a store, with the space before it; "" for the one that is looked at anyway.
func StoreOption(root string) string {
	if filepath.Clean(root) == DefaultStore {
		return ""
	}
	return " --store " + escape.Shell(root)
}

// generatorsOption is the flag for several load generators, with the space before it; "" for one.
func generatorsOption(n int) string {
	if n <= 1 {
		return ""
	}
	return fmt.Sprintf(" --generators %d", n)
}

// DefaultStore is where runs are kept unless a call says otherwise.
const DefaultStore = "runs"
