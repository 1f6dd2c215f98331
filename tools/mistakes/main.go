// Command mistakes measures how good hunts are, with bugs that nobody chose. It plants one small mistake after the other in a copy of a Go
// server, at places that a seed draws from the code that a hunt has reached, and hunts for each.
//
//	go run -C tools ./mistakes -source ~/src/etcd -main server -reached $PWD/runs/hunts/DIR -seed 1 -count 60 \
//		-only 'storage|lease|raft' -- whitewater hunt --binary {}
//
// In the command, {} stands for the copy. docs/maintainers/HUNTS.md describes the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

type options struct {
	source, main, reached, work string
	only, ignore                *regexp.Regexp
	seed                        uint64
	first, count, hide          int
	skip                        []string
	harmless, quick             bool
	budget                      time.Duration
	list                        bool
	command                     []string
}

func main() {
	o := options{only: regexp.MustCompile("")}
	flag.StringVar(&o.source, "source", "", "directory with the server's source code; it isn't changed")
	flag.StringVar(&o.main, "main", ".", "directory of the server's main package, below the source")
	flag.StringVar(&o.reached, "reached", "", "directory of a hunt in the unchanged server; its findings don't count")
	flag.StringVar(&o.work, "work", "", "directory for the copy and the hunts; default: a new temporary one")
	flag.Func("only", "regular expression for the files that may get a mistake, with their import paths", func(text string) (err error) {
		o.only, err = regexp.Compile(text)
		return err
	})
	flag.Func("ignore", "regular expression for the titles of further findings that the unchanged server has", func(text string) (err error) {
		o.ignore, err = regexp.Compile(text)
		return err
	})
	flag.Uint64Var(&o.seed, "seed", 1, "seed that draws the mistakes")
	flag.IntVar(&o.first, "first", 1, "number of the first mistake, to continue a round")
	flag.IntVar(&o.count, "count", 60, "number of the last mistake")
	flag.DurationVar(&o.budget, "budget", 3*time.Minute, "CPU time of the hunt for one mistake")
	flag.Func("skip", "numbers of mistakes to leave out, such as harmless ones, with commas between them", func(text string) error {
		o.skip = strings.Split(text, ",")
		return nil
	})
	flag.IntVar(&o.hide, "hide", 0, "commit each mistake with this many harmless edits, and compare a hunt with --base to one without")
	flag.BoolVar(&o.harmless, "harmless", false, "with -hide, leave the mistakes out of the commits")
	flag.BoolVar(&o.quick, "quick", false, "with -hide, wait for no hunks, and only hunt without --base for the mistakes that the gate misses")
	flag.BoolVar(&o.list, "list", false, "only list the mistakes")
	flag.Parse()
	o.command = flag.Args()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := o.run(ctx, os.Stdout)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "mistakes:", err)
		os.Exit(1)
	}
}

func (o *options) run(ctx context.Context, out io.Writer) error {
	if o.source == "" || o.reached == "" || len(o.command) == 0 && !o.list || o.first < 1 {
		return errors.New("expected -source, -reached, a -first of at least 1, and the command of a hunt after --")
	}
	if (o.harmless || o.quick) && o.hide == 0 {
		return errors.New("-harmless and -quick need -hide")
	}
	baseline, err := readHunt(o.reached)
	if err != nil {
		return err
	}
	reached, err := readProfile(filepath.Join(o.reached, "coverage.out"), o.only)
	if err != nil {
		return err
	}
	if o.work == "" {
		if o.work, err = os.MkdirTemp("", "mistakes"); err != nil {
			return err
		}
	}
	server, err := copyServer(ctx, o.source, o.main, o.work, reached)
	if err != nil {
		return err
	}
	all, err := server.mistakes(reached)
	if err != nil {
		return err
	}
	drawn := draw(all, o.seed, o.count)
	fmt.Fprintf(out, "the hunts are kept in %s\n", o.work)
	for number := o.first; number <= len(drawn); number++ {
		m, outcome := drawn[number-1], ""
		switch change := disguise(m, all, o.seed<<16+uint64(number), o.hide); {
		case slices.Contains(o.skip, fmt.Sprint(number)):
			continue
		case o.list:
		case o.hide == 0:
			outcome, err = o.examine(ctx, server, m, number, baseline)
		case o.harmless && len(change) < 2:
			err = errors.New("there is no place for a harmless edit")
		case o.harmless:
			m = change[1]
			outcome, err = o.judge(ctx, server, change[1:], number, baseline)
		default:
			outcome, err = o.judge(ctx, server, change, number, baseline)
		}
		if err != nil {
			return fmt.Errorf("mistake %d: %w", number, err)
		}
		fmt.Fprintf(out, "%d\t%s:%d\t%s\t%s\t%s\n", number, m.file, m.line, m.kind, m.code, outcome)
	}
	return nil
}
