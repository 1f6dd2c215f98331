package chaos

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// API is what this package needs of a Kubernetes client. Objects are in the members' namespace, and have the types of decoded JSON.
type API interface {
	// Serves reports whether the API server has this kind of resources: "chaos-mesh.org/v1alpha1", "networkchaos".
	Serves(ctx context.Context, apiVersion, resource string) (bool, error)
	Create(ctx context.Context, object map[string]any) error
	// Get returns nil if there is no such object.
	Get(ctx context.Context, apiVersion, resource, name string) (map[string]any, error)
	// Patch merges fields into an object (RFC 7386).
	Patch(ctx context.Context, apiVersion, resource, name string, fields map[string]any) error
	// Delete asks for the end of an object. It's no error if there is none.
	Delete(ctx context.Context, apiVersion, resource, name string) error
}

// Mesh is Chaos Mesh in the cluster of the members.
type Mesh struct {
	API       API
	Namespace string
	Run       string         // the beginning of all names, unique in the namespace
	Owner     map[string]any // the owner reference of an object that ends with the run; the cluster removes the faults with it
	Pods      map[history.NodeID]string

	mu    sync.Mutex
	count int   // of the resources created
	dirty error // a fault that couldn't be removed
}

const (
	// injectTimeout limits the time until Chaos Mesh has carried out a fault.
	injectTimeout = 18 * time.Second
	// refusedTimeout limits the time in which it only reports failures.
	refusedTimeout = 3 * time.Second
	askEvery       = 50 * time.Millisecond
)

// errMissing says that a fault needs Chaos Mesh.
var errMissing = errors.New("the Kubernetes cluster has no Chaos Mesh: install it (https://chaos-mesh.org/docs/production-installation-using-helm/)")

// start creates a fault, and returns its name when Chaos Mesh has carried it out. Otherwise, the fault is removed.
func (m *Mesh) start(ctx context.Context, f fault) (name string, err error) {
	m.mu.Lock()
	m.count++
	name, err = fmt.Sprintf("%s-%d", m.Run, m.count), m.dirty
	m.mu.Unlock()
	if err != nil {
		return "", err
	}
	serves, err := m.API.Serves(ctx, version, f.resource())
	if err == nil && !serves {
		err = errMissing
	}
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, injectTimeout)
	defer cancel()
	created := m.API.Create(ctx, m.object(name, f))
	if created != nil && !m.exists(ctx, f, name) {
		return "", fmt.Errorf("%s: %w", f.kind, created)
	}
	if err := m.awaitInjected(ctx, f, name); err != nil {
		return "", errors.Join(fmt.Errorf("%s: %w", f.kind, err), m.end(context.WithoutCancel(ctx), f, name, undoTimeout))
	}
	return name, nil
}

// exists reports whether a resource was created although its creation seemed to fail.
func (m *Mesh) exists(ctx context.Context, f fault, name string) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), undoTimeout)
	defer cancel()
	object, err := m.API.Get(ctx, version, f.resource(), name)
	return err == nil && object != nil
}

// awaitInjected waits until Chaos Mesh has carried out a fault on all its pods.
func (m *Mesh) awaitInjected(ctx context.Context, f fault, name string) error {
	var p patience
	last := ""
	for {
		object, err := m.API.Get(ctx, version, f.resource(), name)
		s := statusOf(object)
		switch {
		case err == nil && object == nil:
			return errors.New("another program has removed the resource")
		case s.injected:
			return nil
		case err == nil:
			last = s.String()
		case ctx.Err() == nil:
			last = err.Error()
		}
		if p.ends(s) || sleep.For(ctx, askEvery) != nil {
			return fmt.Errorf("not injected by Chaos Mesh: %s", last)
		}
	}
}

// patience is how long Chaos Mesh may report failures. It tries again after each, and some are only conflicts with itself.
type patience struct{ failing time.Time }

// ends reports whether there have only been failures for too long.
func (p *patience) ends(s status) bool {
	switch {
	case s.failure == "":
		p.failing = time.Time{}
	case p.failing.IsZero():
		p.failing = time.Now()
	}
	return s.failure != "" && time.Since(p.failing) > refusedTimeout
}
