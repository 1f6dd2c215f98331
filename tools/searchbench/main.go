// Command searchbench measures how quickly hunts find the mistakes of the test store in internal/dev/exam, and how good their reproducers are.
//
//	go run -C tools ./searchbench -whitewater "$(which whitewater)" -work /tmp/searchbench
//
// Each mistake gets one hunt per seed. The hunt with the first seed also shrinks its finding, and the result is run with
// fresh seeds to measure its failure rate. A call skips the hunts that already have a result of the same program and limits in the work directory.
//
// It also measures real bugs of Raft libraries, which package realbugs puts back into the example stores:
//
//	go run -C tools ./searchbench -mistakes real-open -work /tmp/searchbench
//	go run -C tools ./searchbench -mistakes etcd-255b5d1 -prepare -work /tmp/searchbench
//
// With -fix 5m, it measures the CPU time from the start of each such hunt until the unmodified store has passed the finding's regression test.
//
// The group real-controls has the unmodified stores. Of the group real-set-aside, only the totals are printed.
//
// The groups upgrades-open, upgrades-set-aside, and upgrades-compatible have changes that break an upgrade, or must pass. Package upgrades
// turns each into a Git repository, in which the hunt runs with --base:
//
//	go run -C tools ./searchbench -mistakes upgrades-open,upgrades-compatible -seeds 1 -work /tmp/searchbench
package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

type options struct {
	whitewater, store, work  string
	mode                     string // a key of huntFlags
	targetFile               string // of the test store
	repository               string
	realTargets              map[string]string // the target file of each real bug and control
	prepare, confirm         bool
	mistakes                 []string
	firstSeed, seeds, jobs   int
	searchLimit, shrinkLimit time.Duration
	fixLimit                 time.Duration
	rateSeeds                int
	method                   string // identifies the program and the limits
}

func main() {
	var o options
	flag.StringVar(&o.whitewater, "whitewater", "whitewater", "program to measure")
	flag.StringVar(&o.store, "store", "../internal/dev/exam", "directory of the test store")
	flag.StringVar(&o.repository, "repository", "..", "root of the repository, whose example stores host the real bugs")
	flag.StringVar(&o.work, "work", "", "directory for the hunts and their results (required)")
	flag.StringVar(&o.mode, "mode", overlayMode, "how the store runs: overlay (built for simulation), traced, or real-time")
	mistakes := flag.String("mistakes", "open,set-aside", "comma-separated mistakes, real bugs, upgrades, or the groups open, set-aside, real-open, real-set-aside, "+
		"real-controls, upgrades-open, upgrades-set-aside, and upgrades-compatible")
	flag.BoolVar(&o.prepare, "prepare", false, "don't hunt; only create the stores of real bugs and upgrades, and print their target files or repositories")
	flag.BoolVar(&o.confirm, "confirm", false, "like -prepare, but also check that each store compiles, and that its bug fails the library's test and its scenario")
	flag.IntVar(&o.firstSeed, "first-seed", 1, "seed of the first hunt for each mistake")
	flag.IntVar(&o.seeds, "seeds", 3, "number of hunts for each mistake")
	flag.IntVar(&o.jobs, "jobs", 2, "number of hunts to run in parallel")
	flag.DurationVar(&o.searchLimit, "search", 2*time.Minute, "CPU time after which a mistake counts as missed")
	flag.DurationVar(&o.shrinkLimit, "shrink", 2*time.Minute, "CPU time for shrinking the first seed's finding in simulation; 0 = don't shrink")
	flag.DurationVar(&o.fixLimit, "fix", 0, "CPU time in which a real bug's hunt must have a regression test, which then runs on the unmodified store; 0 = don't measure that")
	flag.IntVar(&o.rateSeeds, "rate-seeds", 20, "number of fresh seeds that measure a reproducer's failure rate")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, o, *mistakes); err != nil {
		fmt.Fprintln(os.Stderr, "searchbench:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, mistakes string) (err error) {
	if o.work == "" || o.seeds < 1 || o.jobs < 1 {
		return errors.New("-work is required, and -seeds and -jobs must be at least 1")
	}
	for _, path := range []*string{&o.store, &o.repository, &o.work} {
		*path, err = filepath.Abs(*path)
		if err != nil {
			return err
		}
	}
	o.mistakes, err = expandGroups(ctx, o.store, strings.Split(mistakes, ","))
	if err != nil {
		return err
	}
	o.realTargets, err = o.prepareRealBugs(ctx)
	if err != nil {
		return err
	}
	if err := o.prepareUpgrades(ctx); err != nil {
		return err
	}
	if o.prepare || o.confirm {
		return o.listTargets(ctx)
	}
	o.targetFile, err = o.prepareTarget(ctx)
	if err != nil {
		return err
	}
	o.method, err = o.describeMethod()
	if err != nil {
		return err
	}
	results, err := o.measureAll(ctx)
	if err != nil {
		return err
	}
	ofUpgrades := slices.DeleteFunc(slices.Concat(results...), func(r result) bool { return !isUpgrade(r.Mistake) })
	others := slices.DeleteFunc(results, func(seeds []result) bool { return isUpgrade(seeds[0].Mistake) })
	fmt.Print(report(others, o.searchLimit), reportUpgrades(ofUpgrades, o.searchLimit))
	return nil
}

func (o options) describeMethod() (string, error) {
	path, err := exec.LookPath(o.whitewater)
	if err != nil {
		return "", err
	}
	program, err := os.ReadFile(path)
	return fmt.Sprintf("%.8x %s %v %v %v %d %d", sha256.Sum256(program), o.mode, o.searchLimit, o.shrinkLimit, o.fixLimit, o.firstSeed, o.rateSeeds), err
}

// expandGroups replaces the name of each group with its mistakes.
func expandGroups(ctx context.Context, store string, names []string) (mistakes []string, err error) {
	for _, name := range names {
		if bugs, isGroup := realGroups[name]; isGroup {
			for _, bug := range bugs {
				mistakes = append(mistakes, bug.Name())
			}
			continue
		}
		if changes, isGroup := upgradeGroups[name]; isGroup {
			for _, change := range changes {
				mistakes = append(mistakes, change.Name)
			}
			continue
		}
		if name != "open" && name != "set-aside" {
			mistakes = append(mistakes, name)
			continue
		}
		listed, err := exec.CommandContext(ctx, "go", "run", "-C", store, ".", "-list", name).Output()
		if err != nil {
			return nil, fmt.Errorf("list the mistakes in %s: %w", store, err)
		}
		mistakes = append(mistakes, strings.Fields(string(listed))...)
	}
	return mistakes, nil
}

// measureAll returns the results of each mistake, in the order of their seeds.
func (o options) measureAll(ctx context.Context) ([][]result, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	results := make([][]result, len(o.mistakes))
	slots := make(chan struct{}, o.jobs)
	var running sync.WaitGroup
	for i, mistake := range o.mistakes {
		results[i] = make([]result, o.seeds)
		for n := range o.seeds {
			slots <- struct{}{}
			running.Go(func() {
				defer func() { <-slots }()
				r, err := o.cachedMeasurement(ctx, mistake, o.firstSeed+n)
				if err != nil {
					cancel(fmt.Errorf("%s with seed %d: %w", mistake, o.firstSeed+n, err))
				}
				results[i][n] = r
			})
		}
	}
	running.Wait()
	return results, context.Cause(ctx)
}
