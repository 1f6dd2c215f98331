package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	// healTimeout limits the time until a fault has ended in the regular way, undoTimeout the same for a fault that never began, and
	// unstickTimeout each of the other ways to end one.
	healTimeout    = 12 * time.Second
	undoTimeout    = 3 * time.Second
	unstickTimeout = 7 * time.Second
)

// end removes a fault, and returns when it has ended. If that's impossible, no other fault can start. usually is how long it takes at most
// if nothing is wrong.
func (m *Mesh) end(ctx context.Context, f fault, name string, usually time.Duration) error {
	err := m.remove(ctx, f, name, usually)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("the members may still be affected by a fault, because %s %s/%s could not be removed: %w", f.kind, m.Namespace, name, err)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dirty = cmp.Or(m.dirty, err)
	return err
}

// left returns why the members may still suffer from a fault that should have ended.
func (m *Mesh) left() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.dirty
}

func (m *Mesh) remove(ctx context.Context, f fault, name string, usually time.Duration) error {
	err := m.awaitGone(ctx, f, name, usually)
	if err == nil {
		return nil
	}
	// Chaos Mesh only removes what it could carry out. Until then it tries again, and all later faults of the same pods fail, too.
	if rules := rulesOf[f.kind]; rules != "" {
		if failed := m.clear(ctx, rules, name); failed != nil {
			err = errors.Join(err, failed)
		} else if m.awaitGone(ctx, f, name, unstickTimeout) == nil {
			return nil
		}
	}
	// This removes the resource without healing the fault.
	force := map[string]any{"metadata": map[string]any{"annotations": map[string]any{"chaos-mesh.chaos-mesh.org/cleanFinalizer": "forced"}}}
	if failed := m.API.Patch(ctx, version, f.resource(), name, force); failed != nil {
		return errors.Join(err, failed)
	}
	_ = m.awaitGone(ctx, f, name, unstickTimeout)
	return err
}

// awaitGone asks for the end of a fault, and waits until Chaos Mesh has healed it and removed its resource.
func (m *Mesh) awaitGone(ctx context.Context, f fault, name string, within time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	last := ""
	for {
		object, err := m.API.Get(ctx, version, f.resource(), name)
		if object == nil && err == nil {
			return nil
		}
		if s := statusOf(object); object != nil {
			last = s.String()
			if !s.ending {
				err = m.API.Delete(ctx, version, f.resource(), name)
			}
		}
		if err != nil && ctx.Err() == nil {
			last = err.Error()
		}
		if sleep.For(ctx, askEvery) != nil {
			return fmt.Errorf("not healed by Chaos Mesh within %v: %s", within, last)
		}
	}
}

// rulesOf has the resources in which Chaos Mesh collects, for each pod, what the faults of a kind ask for.
var rulesOf = map[string]string{networkChaos: "podnetworkchaos", ioChaos: "podiochaos"}

// clear removes what a fault asks for from the rules of all pods. Those of other faults stay.
func (m *Mesh) clear(ctx context.Context, rules, name string) error {
	source := m.Namespace + "/" + name
	var errs []error
	for _, pod := range m.Pods {
		object, err := m.API.Get(ctx, version, rules, pod)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		spec, _ := object["spec"].(map[string]any)
		changed := map[string]any{}
		for field, value := range spec {
			if kept, all := others(value, source); len(kept) < all {
				changed[field] = kept
			}
		}
		if len(changed) > 0 {
			errs = append(errs, m.API.Patch(ctx, version, rules, pod, map[string]any{"spec": changed}))
		}
	}
	return errors.Join(errs...)
}

// others returns the rules of a list that have another source, and how many there are in all.
func others(list any, source string) (kept []any, all int) {
	rules, _ := list.([]any)
	kept = []any{}
	for _, r := range rules {
		if rule, ok := r.(map[string]any); !ok || rule["source"] != source {
			kept = append(kept, r)
		}
	}
	return kept, len(rules)
}
