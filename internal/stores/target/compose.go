package target

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// This file launches the members of a Compose file. Their Store.Command is container.Program, with the variable that has their container.

// The variables with the containers that a member's environment has. That of a job ends with its index.
const (
	memberVariable = compose.MemberVariable
	jobVariable    = "WHITEWATER_JOB_"
)

const (
	// dependencyTimeout is how long a member waits for another one to be ready, if that only has to be started. Docker takes about a second
	// to start each container, which many stores rely on. The wait is limited, because some stores are only ready once they have a quorum.
	dependencyTimeout = 3 * time.Second
	// healthTimeout is the same for one that must be healthy. Beyond it, that member must at least listen.
	healthTimeout = 10 * time.Second
	// jobTimeout is longer than setupTimeout, because jobs often begin by sleeping.
	jobTimeout = 90 * time.Second
)

// service returns the Compose service of a member, or nil if the store has a command.
func (s *Store) service(id history.NodeID) *compose.Service {
	if s.Compose == nil {
		return nil
	}
	number, _ := strconv.Atoi(strings.TrimPrefix(string(id), "n")) // launch has named the members
	return s.Compose.Members[number-1]
}

// reservePrivate returns the ports of a service, and records all names by which a redirect or a status may mean it.
func (r *system) reservePrivate(ctx context.Context, m *members.Member, s *compose.Service) ([]machine.Port, error) {
	layout, err := s.Layout(r.Ports, r.PortNumbers)
	if err != nil {
		return nil, err
	}
	for _, name := range append(slices.Clip(s.Names), s.Address.Address.Addr().String()) {
		r.addAlias(name, m.ID())
		for _, port := range layout {
			r.addAlias(net.JoinHostPort(name, strconv.Itoa(port.Fixed)), m.ID())
		}
	}
	for _, port := range s.Published {
		r.addAlias("localhost:"+port, m.ID())
		r.addAlias("127.0.0.1:"+port, m.ID())
	}
	return m.ReservePorts(ctx, ports.Request{Layout: layout, Private: &s.Address})
}

// addAlias records a name of a member, unless it is one that several members share.
func (r *system) addAlias(name string, id history.NodeID) {
	host, _, _ := strings.Cut(name, ":")
	sharers := slices.DeleteFunc(slices.Clone(r.Compose.Members), func(s *compose.Service) bool { return !slices.Contains(s.Names, host) })
	if len(sharers) < 2 {
		r.owners[name] = id
	}
}

// launcher returns the words that start a container. A simulation has already replaced container.Program with its tracer.
func (s *Store) launcher(service *compose.Service) ([]string, error) {
	if s.Command[0] == container.Program {
		return container.Launcher(service.Container.User)
	}
	return s.Command[:slices.Index(s.Command, memberVariable)], nil
}

// configureContainer is configure for a service. Arguments of the target file, such as join-args, replace the service's command.
func (r *system) configureContainer(ctx context.Context, p *prober, args arguments, texts *filler, data dataState) (arguments, error) {
	m, b := p.member, p.build()
	s := b.service(m.ID())
	launcher, _ := b.launcher(s) // programOf has succeeded
	for _, words := range []*[]string{&args.first, &args.join, &args.restart} {
		if *words != nil {
			isOurs := func(word string) bool { return slices.Contains(compose.Command(), word) }
			*words = slices.Concat(launcher[1:], []string{memberVariable}, slices.DeleteFunc(slices.Clone(*words), isOurs))
		}
	}
	spec := s.Container
	layout, _ := s.Layout(r.Ports, r.PortNumbers) // reservePrivate has succeeded
	for _, port := range layout {
		spec.Ports = append(spec.Ports, port.Fixed)
	}
	for _, name := range slices.Sorted(maps.Keys(b.Env)) {
		spec.Env = slices.DeleteFunc(slices.Clone(spec.Env), func(variable string) bool { return strings.HasPrefix(variable, name+"=") })
		spec.Env = append(spec.Env, name+"="+secrets.Values(b.Secrets).Fill(texts.full(b.Env[name])))
	}
	if texts.wrong != nil {
		return args, fmt.Errorf("prepare %s: %w", m.Name, texts.wrong)
	}
	containers := []string{memberVariable + "=" + spec.Encode()}
	for i, job := range r.Compose.Jobs {
		spec := job.Detached()
		containers = append(containers, jobVariable+strconv.Itoa(i)+"="+spec.Encode())
	}
	m.SetEnv(containers)
	p.restartArgs = args.restart
	description := fmt.Sprintf("# %s is the service %s of %s, with the image %s\n", m.Name, s.Name, b.Compose.File(), s.ImageID)
	if err := m.WriteFile(ctx, "args", description); err != nil {
		return args, err
	}
	if data == keepingData || r.resumed && hasData(m.Dir) {
		return args, nil
	}
	return args, r.createVolumes(m, s.Volumes)
}

// startProcess starts a member. If that is a container, it waits until signals reach its program.
func (r *system) startProcess(m *members.Member) error {
	if state := m.State(); r.Compose == nil || state == "running" || state == "paused" {
		return m.Start()
	}
	b := r.probes[m.ID()].build()
	name := b.service(m.ID()).Container.Name
	b.placement.NoteEnd()
	container.ForgetStart(m.Dir, name)
	if err := m.Start(); err != nil {
		return err
	}
	return sleep.Until(r.lifetime, time.Millisecond, func() bool { return container.Started(m.Dir, name) || m.State() != "running" })
}

// awaitDependencies waits for the members that a service depends on. s may be nil.
func (r *system) awaitDependencies(ctx context.Context, s *compose.Service) error {
	if s == nil || r.resumed {
		return nil
	}
	for _, d := range s.Needs {
		id, began := r.addresses.all[d.Member].id, time.Now()
		err := r.await(ctx, func(ctx context.Context) error {
			var err error
			switch waited := time.Since(began); {
			case waited < dependencyTimeout, waited < healthTimeout && d.Healthy:
				err = r.probes[id].isReady(ctx)
			case d.Healthy:
				err = r.probes[id].connect(ctx)
			}
			if err != nil {
				return fmt.Errorf("%s isn't ready: %w", id, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// runJobs runs those of the setup services that haven't succeeded yet, in the first member's network.
func (r *system) runJobs(ctx context.Context) error {
	for ; r.Compose != nil && r.jobsDone < len(r.Compose.Jobs); r.jobsDone++ {
		job, first := r.Compose.Jobs[r.jobsDone], r.probes[r.addresses.all[0].id].member
		launcher, _ := r.launcher(job) // programOf has succeeded
		limited, cancel := context.WithTimeout(ctx, jobTimeout)
		_, err := first.Run(limited, launcher[0], slices.Concat(launcher[1:], []string{jobVariable + strconv.Itoa(r.jobsDone)})...)
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %s", job.Name, r.redactor.Redact(err.Error()))
		}
	}
	return nil
}
