// Command costs measures the CPU time and the peak memory of Whitewater's commands and pages, on a usual input and on one that is ten times
// as large. It prints a Markdown table, in which a cost that grows faster than its input stands out.
//
//	go run -C tools ./costs -whitewater "$(which whitewater)" -data /tmp/costs
//	go run -C tools ./costs -data /tmp/costs -rows 'check|export'
//
// Inputs are made when a row first needs them, and later calls with the same -data reuse them. The figures include the members that a command
// starts; the memory is that of the largest process. `etcd build`, `bisect`, and `specimens run` have no row, because they only compile etcd
// and repeat runs.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
)

func main() {
	program := flag.String("whitewater", "whitewater", "program to measure")
	data := flag.String("data", "", "directory for the inputs, which later calls reuse (required)")
	repository := flag.String("repository", "..", "root of the repository, which has the example stores")
	pattern := flag.String("rows", "", "regular expression that selects rows by their first two columns, as in \"check \\| .*faults\"; default: all")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, *program, *data, *repository, *pattern); err != nil {
		fmt.Fprintln(os.Stderr, "costs:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, program, data, repository, pattern string) error {
	if data == "" {
		return errors.New("-data is required: name a directory for the inputs")
	}
	chosen, err := selectRows(pattern)
	if err != nil {
		return err
	}
	if program, err = exec.LookPath(program); err != nil {
		return err
	}
	for _, path := range []*string{&program, &data, &repository} { // commands run in the directory of their inputs
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	usual := &bench{program: program, repository: repository, dir: filepath.Join(data, "usual"), scale: 1}
	larger := &bench{program: program, repository: repository, dir: filepath.Join(data, "larger"), scale: largerScale}
	return writeTable(ctx, os.Stdout, chosen, usual, larger)
}

func selectRows(pattern string) (chosen []row, err error) {
	wanted, err := regexp.Compile(pattern)
	if err != nil {
		return nil, fmt.Errorf("-rows: %w", err)
	}
	for _, r := range rows {
		if wanted.MatchString(r.label()) {
			chosen = append(chosen, r)
		}
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("-rows %q matches no row", pattern)
	}
	return chosen, nil
}

// writeTable prints each row as soon as it is measured. One that fails doesn't end the table.
func writeTable(ctx context.Context, w io.Writer, chosen []row, usual, larger *bench) (failures error) {
	fmt.Fprintln(w, "| command or page | usual and larger input | CPU s | MiB | larger: CPU s | MiB | CPU ratio |\n|---|---|--:|--:|--:|--:|--:|")
	for _, r := range chosen {
		cells, err := measureRow(ctx, r, usual, larger)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			cells, failures = "failed | | | |", errors.Join(failures, fmt.Errorf("%s: %w", r.label(), err))
		}
		fmt.Fprintf(w, "| %s | %s |\n", r.label(), cells)
	}
	return failures
}

func measureRow(ctx context.Context, r row, usual, larger *bench) (cells string, err error) {
	first, err := usual.measure(ctx, r)
	if err != nil || !r.scales() {
		return fmt.Sprintf("%v | | |", first), err
	}
	second, err := larger.measure(ctx, r)
	return fmt.Sprintf("%v | %v | %.1f", first, second, second.cpu.Seconds()/first.cpu.Seconds()), err
}
