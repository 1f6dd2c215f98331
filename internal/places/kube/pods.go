package kube

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	// lifetime is how long pods stay after the harness was killed, and renewal is the time between extensions.
	lifetime = 2 * time.Minute
	renewal  = 20 * time.Second
	// startTimeout limits the time until all pods run. Their image may have to be pulled, and nodes may be added for them.
	startTimeout = 3 * time.Minute
	// patience is how long pods may report errors that Kubernetes tries to overcome by itself.
	patience = 15 * time.Second
	// removeTimeout limits the time for removing everything.
	removeTimeout = time.Minute
	askEvery      = 250 * time.Millisecond
)

// Pods are the pods of one run: first those of the members, which are called Name-0, Name-1, and so on, and then those for load generators.
type Pods struct {
	*Client
	Name string
	// Owner is the owner reference of what should end with the run, also if the harness is killed.
	Owner map[string]any

	members    int
	all        []pod
	own        func(kind, what string) error
	note       string
	ended      chan struct{} // closed when the run ends
	renewing   sync.WaitGroup
	forwarding sync.WaitGroup
}

type pod struct{ name, address string }

// Launch creates pods for members, and for load generators, and returns when all run. own is called before anything is created; nil = not
// needed.
func (c *Client) Launch(ctx context.Context, at cluster.Kube, members int, own func(kind, what string) error) (*Pods, error) {
	if own == nil {
		own = func(string, string) error { return nil }
	}
	if _, err := c.resources(ctx, "batch/v1"); err != nil { // before there is anything to note
		return nil, &cluster.EnvironmentError{Doing: "connect to Kubernetes", Err: err}
	}
	p := &Pods{Client: c, Name: "whitewater-" + strings.ToLower(rand.Text()[:10]), members: members, own: own, ended: make(chan struct{})}
	data, err := json.Marshal(leftover{Kubeconfig: kubeconfigs(), Context: at.Context, Namespace: c.Namespace, Name: p.Name})
	if err != nil {
		return nil, err
	}
	p.note = string(data)
	if err := own(Created, p.note); err != nil {
		return nil, err
	}
	err = p.start(ctx, cmp.Or(at.Image, Image), at.Generators)
	if err == nil {
		return p, nil
	}
	failed := &cluster.EnvironmentError{Doing: "start pods in namespace " + c.Namespace, Err: err}
	if apierrors.IsForbidden(err) {
		failed.Hint = "docs/KUBERNETES.md has a Role with all required permissions"
	}
	if p.Owner == nil && apierrors.ReasonForError(err) != metav1.StatusReasonUnknown { // the server has refused to create anything
		return nil, errors.Join(failed, own(Removed, p.note))
	}
	return nil, errors.Join(failed, p.Close())
}

func (p *Pods) start(ctx context.Context, image string, generators int) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	began := time.Now()
	created, err := p.create(ctx, lease(p.Name, image, generators))
	if err != nil {
		return err
	}
	p.renewing.Go(func() { p.renew(began) })
	id, _ := created["metadata"].(map[string]any)["uid"].(string)
	p.Owner = object{"apiVersion": "batch/v1", "kind": "Job", "name": p.Name, "uid": id}
	if p.members > 0 { // workers of a hunt need none
		if err = p.Create(ctx, members(p.Name, image, p.members, p.Owner)); err == nil {
			err = p.await(ctx, p.members)
		}
	}
	if err != nil || generators == 0 {
		return err
	}
	// Only now, so that members get nodes of their own first.
	if err := p.Patch(ctx, "batch/v1", "jobs", p.Name, object{"spec": object{"parallelism": generators}}); err != nil {
		return err
	}
	return p.await(ctx, p.members+generators)
}

// renew extends the deadline until the run ends. The Job's time begins when Kubernetes sees it, and so never before began.
func (p *Pods) renew(began time.Time) {
	sleep.Every(p.ended, renewal, func() {
		ctx, cancel := context.WithTimeout(context.Background(), renewal)
		deadline := int64((time.Since(began) + lifetime).Seconds())
		_ = p.Patch(ctx, "batch/v1", "jobs", p.Name, object{"spec": object{"activeDeadlineSeconds": deadline}}) // the next one may succeed
		cancel()
	})
}

// await waits until all pods run. Some errors need a person, so it doesn't wait for long then.
func (p *Pods) await(ctx context.Context, count int) error {
	began, stuck := time.Now(), time.Time{}
	for {
		missing, hopeless, err := p.missing(ctx, count)
		if err != nil || missing == "" {
			return err
		}
		if !hopeless {
			stuck = time.Time{}
		} else if stuck.IsZero() {
			stuck = time.Now()
		}
		if hopeless && time.Since(stuck) > patience {
			return errors.New(missing)
		}
		if sleep.For(ctx, askEvery) != nil {
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return fmt.Errorf("%s (waited for %v)", missing, time.Since(began).Round(time.Second))
			}
			return ctx.Err()
		}
	}
}

// missing returns why not all pods run, or "".
func (p *Pods) missing(ctx context.Context, count int) (why string, hopeless bool, err error) {
	var pods corev1.PodList
	if err := p.list(ctx, "pods", metav1.ListOptions{LabelSelector: instance + "=" + p.Name}, &pods); err != nil {
		return "", false, err
	}
	p.all = make([]pod, count)
	for _, found := range pods.Items {
		if why, hopeless := problem(&found); why != "" {
			return why, hopeless, nil
		}
		if i, err := p.place(&found); err == nil && i < count {
			p.all[i] = pod{found.Name, address(&found)}
		}
	}
	if !slices.Contains(p.all, pod{}) {
		return "", false, nil
	}
	var events corev1.EventList
	by := metav1.ListOptions{FieldSelector: "type=Warning,involvedObject.name=" + p.Name}
	if err := p.list(ctx, "events", by, &events); err != nil {
		return "", false, err
	}
	if n := len(events.Items); n > 0 {
		return events.Items[n-1].Message, true, nil
	}
	return fmt.Sprintf("%d of %d pods exist", len(pods.Items), count), false, nil
}

// address returns a pod's IPv4 address, or another one if it has none.
func address(pod *corev1.Pod) string {
	for _, at := range pod.Status.PodIPs {
		if ip, err := netip.ParseAddr(at.IP); err == nil && ip.Is4() {
			return at.IP
		}
	}
	return pod.Status.PodIP
}

// place returns which of the run's pods one is.
func (p *Pods) place(found *corev1.Pod) (int, error) {
	if index, ok := found.Annotations[completionIndex]; ok {
		i, err := strconv.Atoi(index)
		return p.members + i, err
	}
	return strconv.Atoi(strings.TrimPrefix(found.Name, p.Name+"-"))
}

// problem returns why a pod doesn't run, or "", and whether waiting is unlikely to help.
func problem(pod *corev1.Pod) (why string, hopeless bool) {
	for _, c := range pod.Status.ContainerStatuses {
		switch {
		case c.Name != container: // the cluster may add others
		case c.State.Running != nil && pod.Status.PodIP != "":
			return "", false
		case c.State.Waiting != nil && c.State.Waiting.Reason != "ContainerCreating" && c.State.Waiting.Reason != "PodInitializing":
			return fmt.Sprintf("pod %s: %s: %s", pod.Name, c.State.Waiting.Reason, c.State.Waiting.Message), true
		case c.State.Terminated != nil:
			end := c.State.Terminated
			return fmt.Sprintf("pod %s: its container exited with code %d: %s: %s", pod.Name, end.ExitCode, end.Reason, end.Message), true
		}
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return fmt.Sprintf("pod %s: %s: %s", pod.Name, c.Reason, c.Message), false
		}
	}
	return fmt.Sprintf("pod %s is %s", pod.Name, strings.ToLower(string(pod.Status.Phase))), false
}

// Close removes everything, and returns when the pods are gone.
func (p *Pods) Close() error {
	close(p.ended)
	p.renewing.Wait()
	p.forwarding.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	if _, err := remove(ctx, p.Client, p.Name); err != nil {
		return fmt.Errorf("remove the pods of %s: %w", p.Name, err)
	}
	return p.own(Removed, p.note)
}
