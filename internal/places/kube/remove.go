package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// The kinds of notes by which a run says that it is about to create pods, and that they are gone.
const (
	Created = "pods"
	Removed = "removed pods"
)

// leftover is what a run notes of its pods.
type leftover struct {
	Kubeconfig string `json:"kubeconfig,omitempty"` // the variable; "" = it wasn't set
	Context    string `json:"context"`
	Namespace  string `json:"namespace"`
	Name       string `json:"name"`
}

// kubeconfigs is the variable with full paths, for calls from other folders.
func kubeconfigs() string {
	files := filepath.SplitList(os.Getenv(clientcmd.RecommendedConfigPathEnvVar))
	for i, file := range files {
		if whole, err := filepath.Abs(file); err == nil && file != "" {
			files[i] = whole
		}
	}
	return strings.Join(files, string(filepath.ListSeparator))
}

// Remove removes what a killed run has noted. It returns a line about it, or "" if there was nothing left.
func Remove(ctx context.Context, note string) (string, error) {
	var l leftover
	if err := json.Unmarshal([]byte(note), &l); err != nil {
		return "", fmt.Errorf("the record of leftover pods can't be read: %w", err)
	}
	c, err := open(l.Kubeconfig, l.Context, l.Namespace)
	if err != nil {
		return "", err
	}
	removed, err := remove(ctx, c, l.Name)
	if err != nil {
		return "", fmt.Errorf("remove the pods of %s from context %s: %w", l.Name, l.Context, err)
	}
	if !removed {
		return "", nil
	}
	return fmt.Sprintf("removed pods %s-* from namespace %s of context %s", l.Name, l.Namespace, l.Context), nil
}

// remove removes the objects of a run, waits until its pods are gone, and reports whether there were any.
func remove(ctx context.Context, c *Client, run string) (removed bool, err error) {
	// Kubernetes removes the StatefulSet with the Job that owns it, but the Job may not have been created.
	if err := c.Delete(ctx, "apps/v1", "statefulsets", run); err != nil {
		return false, err
	}
	if err := c.Delete(ctx, "batch/v1", "jobs", run); err != nil {
		return false, err
	}
	for {
		var pods corev1.PodList
		if err := c.list(ctx, "pods", metav1.ListOptions{LabelSelector: instance + "=" + run}, &pods); err != nil {
			return removed, err
		}
		if len(pods.Items) == 0 {
			return removed, nil
		}
		removed = true
		if sleep.For(ctx, askEvery) != nil {
			return removed, fmt.Errorf("%d pods are still there: %w", len(pods.Items), ctx.Err())
		}
	}
}
