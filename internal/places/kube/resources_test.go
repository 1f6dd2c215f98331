package kube

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	klabels "k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
)

// decode reads an object as Kubernetes does, and returns what it doesn't know.
func decode(o object, into any) error {
	return runtime.DefaultUnstructuredConverter.FromUnstructuredWithValidation(o, into, true)
}

// Kubernetes' own types have all fields of what we create.
func TestResources(t *testing.T) {
	var job batchv1.Job
	if err := decode(lease("run", Image, 4), &job); err != nil {
		t.Error(err)
	}
	owner := object{"apiVersion": "batch/v1", "kind": "Job", "name": "run", "uid": "1"}
	var set appsv1.StatefulSet
	if err := decode(members("run", Image, 3, owner), &set); err != nil {
		t.Error(err)
	}
	if set.Spec.Selector == nil || len(set.Spec.Selector.MatchLabels) == 0 {
		t.Fatal("the StatefulSet selects all pods")
	}
	for name, value := range set.Spec.Selector.MatchLabels {
		if set.Spec.Template.Labels[name] != value {
			t.Errorf("the pods' label %s is %q, want %q", name, set.Spec.Template.Labels[name], value)
		}
	}
	if *set.Spec.Replicas != 3 || set.OwnerReferences[0].UID != "1" || *job.Spec.Parallelism != 0 || *job.Spec.Completions != 4 {
		t.Errorf("%d members of %v, and %d of %d pods of the job", *set.Spec.Replicas, set.OwnerReferences, *job.Spec.Parallelism, *job.Spec.Completions)
	}
	selector, err := metav1.LabelSelectorAsSelector(set.Spec.Selector)
	if err != nil {
		t.Fatal(err)
	}
	if own := job.Spec.Template.Labels; selector.Matches(klabels.Set(own)) || own[instance] != "run" {
		t.Errorf("pods for load generators have the labels %v, and the StatefulSet selects %v", own, selector)
	}

	wrong := members("run", Image, 3, owner)
	wrong["spec"].(object)["replica"] = int64(3)
	if err := decode(wrong, &set); err == nil || !strings.Contains(err.Error(), "spec.replica") {
		t.Errorf("accepted an unknown field: %v", err)
	}
}
