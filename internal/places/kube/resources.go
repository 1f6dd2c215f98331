package kube

import (
	"math"
	"runtime"
)

// Image is the default image of pods. It has the C library, which a program may need that was built on the user's machine.
const Image = "debian:stable-slim"

const (
	// folder is where members' files are in a pod.
	folder = "/members"
	// container is the name of each pod's only container.
	container = "member"
	// user has no special rights in a pod, so that it may also run where a namespace allows nothing else.
	user = 1000
	// instance is the label with a run's name, and completionIndex the annotation with the number of a Job's pod, from 0.
	instance        = "app.kubernetes.io/instance"
	completionIndex = "batch.kubernetes.io/job-completion-index"
)

// idle has a pod wait for the agent. It ends at once when the pod is deleted, and as a failure, so that the Job never seems to be complete.
const idle = `trap 'exit 1' TERM; while :; do sleep 3600 & wait $!; done`

type object = map[string]any

// labels are those of all objects of a run.
func labels(run string) object {
	return object{"app.kubernetes.io/name": "etcd", "app.kubernetes.io/managed-by": "whitewater", instance: run}
}

// lease returns an object that ends by itself unless its deadline is extended, and takes everything with it that it owns. A Job does that.
// It has no pods until there are members, and then those for load generators. If one fails, the lease must not end.
func lease(run, image string, generators int) object {
	own := labels(run)
	own["app.kubernetes.io/name"] = "load-generator" // otherwise, the StatefulSet would select them, too
	return object{
		"apiVersion": "batch/v1", "kind": "Job",
		"metadata": object{"name": run, "labels": labels(run)},
		"spec": object{
			"completionMode": "Indexed", "parallelism": int64(0), "completions": int64(max(1, generators)), "backoffLimit": int64(math.MaxInt32),
			"activeDeadlineSeconds": int64(lifetime.Seconds()), "ttlSecondsAfterFinished": int64(0),
			"template": object{"metadata": object{"labels": own}, "spec": podSpec(run, image, "Never")},
		},
	}
}

// members returns the StatefulSet with the pods for members. It belongs to the lease.
func members(run, image string, count int, owner object) object {
	return object{
		"apiVersion": "apps/v1", "kind": "StatefulSet",
		"metadata": object{"name": run, "labels": labels(run), "ownerReferences": []any{owner}},
		"spec": object{
			"replicas": int64(count), "podManagementPolicy": "Parallel", "serviceName": run,
			"selector": object{"matchLabels": labels(run)},
			"template": object{"metadata": object{"labels": labels(run)}, "spec": podSpec(run, image, "Always")},
		},
	}
}

// podSpec complies with the strictest of Kubernetes' security standards ("restricted"). Pods avoid the nodes of members, and then, with
// less weight than a single member has, those of load generators.
func podSpec(run, image, restart string) object {
	return object{
		"restartPolicy": restart, "terminationGracePeriodSeconds": int64(5), "automountServiceAccountToken": false, "enableServiceLinks": false,
		"securityContext": object{"runAsNonRoot": true, "runAsUser": int64(user), "runAsGroup": int64(user), "fsGroup": int64(user),
			"seccompProfile": object{"type": "RuntimeDefault"}},
		"nodeSelector": object{"kubernetes.io/os": "linux", "kubernetes.io/arch": runtime.GOARCH},
		"affinity": object{"podAntiAffinity": object{"preferredDuringSchedulingIgnoredDuringExecution": []any{
			avoid(100, labels(run)), avoid(1, object{instance: run}),
		}}},
		"containers": []any{object{
			"name": container, "image": image, "command": []any{"sh", "-c", idle},
			"env":             []any{object{"name": "TMPDIR", "value": folder}, object{"name": "HOME", "value": folder}},
			"volumeMounts":    []any{object{"name": "members", "mountPath": folder}},
			"securityContext": object{"allowPrivilegeEscalation": false, "capabilities": object{"drop": []any{"ALL"}}},
		}},
		"volumes": []any{object{"name": "members", "emptyDir": object{}}},
	}
}

// avoid has a pod prefer nodes without certain others.
func avoid(weight int64, others object) object {
	return object{"weight": weight, "podAffinityTerm": object{"topologyKey": "kubernetes.io/hostname", "labelSelector": object{"matchLabels": others}}}
}
