package faults

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/store"
)

// CommandsFolder has the output of the commands of faults, in a run's folder: 0.log for the first step of the schedule.
const CommandsFolder = "commands"

// How much of a command's output the history and the reports have: the last lines, each with so many characters.
const (
	outputLines = 40
	outputWidth = 300
)

// killTimeout limits the time to end a command and its children.
const killTimeout = 30 * time.Second

// commands runs the user's commands on this machine, in the current folder.
type commands struct {
	cluster  *cluster.Cluster
	run      *store.Run
	redactor secrets.Redactor
	discard  bool // their output, because it may show the user's data
}

// executor returns what runs the commands of faults, or nil if the run has no folder for their output.
func executor(run *live.Run) nemesis.Execute {
	if run.Folder == nil {
		return nil
	}
	c := run.Cluster
	return commands{cluster: c, run: run.Folder, redactor: run.Redactor, discard: c.Data != nil && c.Data.Private}.execute
}

// execute implements nemesis.Execute.
func (c commands) execute(ctx context.Context, step int, command string, hit nemesis.Hit) (output []string, err error) {
	env, err := c.environment(hit)
	if err != nil {
		return nil, err
	}
	family := rand.Text()
	if err := errors.Join(c.run.Own(procs.Family, family), os.MkdirAll(c.run.File(CommandsFolder), 0o700)); err != nil {
		return nil, err
	}
	log := c.run.File(fmt.Sprintf("%s/%d.log", CommandsFolder, step))
	if c.discard {
		log = os.DevNull
	}
	p, err := procs.Start(procs.Command{
		Name: "the command", Path: "/bin/sh", Args: []string{"-c", command}, Env: append(env, procs.FamilyVariable+"="+family), Log: log, Own: c.run.Own,
	})
	if err != nil {
		return nil, err
	}
	select {
	case <-p.Done():
	case <-ctx.Done():
	}
	ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
	defer cancel()
	err = p.Kill(ending)
	left := procs.EndFamily(ending, family)
	if exit, _ := p.Exit(); err == nil && exit.Status != "exit status 0" {
		err = errors.New(exit.Status)
	}
	return c.output(p), errors.Join(err, left)
}

func (c commands) output(p *procs.Process) (lines []string) {
	if c.discard {
		return []string{"(the output may show your data, so it isn't kept without --reveal)"}
	}
	for _, line := range p.Tail(outputLines) {
		lines = append(lines, verdict.ClipLine(c.redactor.Redact(line), outputWidth))
	}
	return lines
}

// environment returns this process's variables with those that lead to the members. The user's settings of etcdctl are left out, because
// they may lead to a real cluster.
func (c commands) environment(hit nemesis.Hit) ([]string, error) {
	folder, err := filepath.Abs(c.run.Path())
	if err != nil {
		return nil, err
	}
	env := append(slices.DeleteFunc(os.Environ(), func(pair string) bool { return strings.HasPrefix(pair, "ETCDCTL_") }),
		"MEMBER_ADDRESSES="+c.addresses("", c.cluster.Nodes),
		"TARGET_ADDRESSES="+c.addresses("", hit.Nodes),
		"LEADER_ADDRESS="+c.cluster.Endpoints[hit.Leader],
		"RUN_FOLDER="+folder,
	)
	scheme := "http://"
	if files := c.cluster.TLS; files != nil {
		scheme, env = "https://", append(env, "ETCDCTL_CACERT="+files.CA, "ETCDCTL_CERT="+files.Cert, "ETCDCTL_KEY="+files.Key)
	}
	env = append(env, "ETCDCTL_ENDPOINTS="+c.addresses(scheme, hit.Nodes))
	if c.cluster.Reach == nil {
		return env, nil
	}
	way, err := c.cluster.Reach(hit.Nodes[0])
	if way.User != "" {
		env = append(env, "ETCDCTL_USER="+way.User+":"+way.Password)
	}
	return env, err
}

func (c commands) addresses(scheme string, nodes []history.NodeID) string {
	var all []string
	for _, node := range nodes {
		all = append(all, scheme+c.cluster.Endpoints[node])
	}
	return strings.Join(all, ",")
}
