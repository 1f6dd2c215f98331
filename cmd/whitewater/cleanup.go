package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/existing"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/internal/places/kube"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/store"
)

const cleanupTimeout = 30 * time.Second

func cleanupCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "cleanup",
		Short: "Remove what killed runs left behind: processes, sockets, pods, keys on existing clusters",
		Long: "Stop processes that killed runs left behind, and remove their sockets. Runs record each process that they start; no other\n" +
			"process is touched. Also remove their pods (--kube), their directories on hosts (--hosts), and the keys and leases that\n" +
			"benchmarks left on existing clusters (bench --endpoints); if such a cluster needs a password, pass the same flags as to\n" +
			"bench. Runs that are still in progress are left alone.",
		Args: cobra.NoArgs,
	}
	root := storeFlag(cmd)
	access := addAccess(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		entries, err := a.stored(*root)
		if err != nil {
			return err
		}
		var wrong []error
		ended := 0
		for _, e := range entries {
			if store.Running(e.Path) {
				fmt.Fprintf(a.err, "%s is still running: left alone\n", e.ID)
				continue
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), cleanupTimeout)
			lines, err := sweep(ctx, e.Path)
			cancel()
			removed, owed := access.SettleDebts(cmd.Context(), e.Path) // each of its requests has a timeout
			lines, err = append(lines, removed...), errors.Join(err, owed)
			for _, line := range lines {
				fmt.Fprintf(a.out, "%s: %s\n", e.ID, line)
			}
			ended += len(lines)
			wrong = append(wrong, err)
		}
		if err := errors.Join(wrong...); err != nil {
			return environment(err)
		}
		if ended == 0 {
			fmt.Fprintln(a.out, "nothing to clean up")
		}
		return nil
	}
	return cmd
}

// sweep ends the processes and pods that the run in a folder owned, removes its folders on hosts, and says which.
func sweep(ctx context.Context, path string) ([]string, error) {
	things, err := store.Owned(path)
	if err != nil {
		return nil, err
	}
	var owned []procs.Owned
	for _, t := range things {
		owned = append(owned, procs.Owned{Kind: t.Kind, What: t.What})
	}
	ended, err := procs.Cleanup(ctx, owned)
	if err != nil {
		return ended, err
	}
	removed, err := removeSockets(filepath.Join(path, "nodes"))
	pods, podsErr := removeElsewhere(ctx, path, kube.Created, kube.Removed, kube.Remove)
	folders, foldersErr := removeElsewhere(ctx, path, hosts.Created, hosts.Removed, hosts.Remove)
	copies, copiesErr := removePrivate(path, things)
	return slices.Concat(ended, removed, pods, folders, copies), errors.Join(err, podsErr, foldersErr, copiesErr)
}

// removeElsewhere removes what a run left on other machines: what it noted as created, and not as gone.
func removeElsewhere(ctx context.Context, path, created, gone string, remove func(context.Context, string) (string, error)) (removed []string, err error) {
	notes, err := existing.Unsettled(path, created, gone)
	if err != nil || len(notes) == 0 {
		return nil, err
	}
	run, err := store.Open("", path)
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, note := range notes {
		line, err := remove(ctx, note)
		if err == nil {
			err = run.Own(gone, note)
		}
		if line != "" {
			removed = append(removed, line)
		}
		errs = append(errs, err)
	}
	return removed, errors.Join(errs...)
}

// removeSockets removes what members listened at: it can't be used any more.
func removeSockets(nodes string) (removed []string, err error) {
	err = filepath.WalkDir(nodes, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || entry.Type()&fs.ModeSocket == 0 {
			return err
		}
		removed = append(removed, "removed socket "+path)
		return os.Remove(path)
	})
	return removed, err
}

// removePrivate removes the copies of the user's data that a killed run left in its folder.
func removePrivate(path string, things []store.Thing) (removed []string, err error) {
	for _, t := range things {
		redacts := func(other store.Thing) bool { return other.Kind == secrets.Redacted && other.What == t.What }
		if t.Kind != cluster.PrivateFiles || !filepath.IsLocal(t.What) || slices.ContainsFunc(things, redacts) {
			continue
		}
		root, err := os.OpenRoot(path)
		if err != nil {
			return removed, err
		}
		defer root.Close()
		names, _ := fs.Glob(root.FS(), t.What) // a wrong pattern matches nothing
		for _, name := range names {
			if err := root.RemoveAll(name); err != nil {
				return removed, err
			}
			removed = append(removed, "removed a copy of your data: "+filepath.Join(path, name))
		}
	}
	return removed, nil
}
