package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
)

const (
	// InCluster is the context of a program that runs in a pod and has the rights of its service account.
	InCluster = "in-cluster"
	// requestTimeout limits each request, but not connections to pods.
	requestTimeout = 30 * time.Second
	// requestsPerSecond limits how often we ask for the state of pods and faults.
	requestsPerSecond = 50
)

// Client works with the objects of one namespace.
type Client struct {
	Namespace string

	config *rest.Config
	server *url.URL
	plain  *http.Client
	api    dynamic.Interface

	mu     sync.Mutex
	served map[string]map[string]string // by API version: kinds, and the resources that they are
}

// quiet keeps client-go from writing to stderr.
var quiet = sync.OnceFunc(func() { klog.SetLogger(klog.Logger{}) })

// Open returns a client for a context of the user's kubeconfig, and for one of its namespaces; "" = the one that the context names.
// It doesn't connect yet.
func Open(name, namespace string) (*Client, error) {
	return open(os.Getenv(clientcmd.RecommendedConfigPathEnvVar), name, namespace)
}

// open does the same for the kubeconfig files of a list; "" = the default one.
func open(files, name, namespace string) (*Client, error) {
	quiet()
	config, preset, err := access(files, name)
	if err != nil {
		return nil, err
	}
	config.Timeout, config.QPS, config.Burst, config.WarningHandler = requestTimeout, requestsPerSecond, requestsPerSecond, rest.NoWarnings{}
	c := &Client{Namespace: cmp.Or(namespace, preset, "default"), config: config, served: map[string]map[string]string{}}
	if c.server, _, err = rest.DefaultServerUrlFor(config); err != nil {
		return nil, fmt.Errorf("context %q: %w", name, err)
	}
	if c.plain, err = rest.HTTPClientFor(config); err != nil {
		return nil, fmt.Errorf("context %q: %w", name, err)
	}
	c.api, err = dynamic.NewForConfigAndClient(config, c.plain)
	return c, err
}

// access returns how to reach the API server of a context, and the context's namespace.
func access(files, name string) (*rest.Config, string, error) {
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	if files != "" {
		rules.Precedence = filepath.SplitList(files)
	}
	found, err := rules.Load()
	if err != nil {
		return nil, "", fmt.Errorf("read the kubeconfig: %w", err)
	}
	if _, ok := found.Contexts[name]; !ok && name == InCluster {
		config, err := rest.InClusterConfig()
		if err != nil {
			return nil, "", fmt.Errorf("context %q: %w", name, err)
		}
		own, _ := os.ReadFile("/var/run/secrets/kubernetes.io/serviceaccount/namespace") // without it, the default one is used
		return config, strings.TrimSpace(string(own)), nil
	} else if !ok {
		return nil, "", fmt.Errorf("no context %q in %s; allowed: %s", name, strings.Join(rules.Precedence, ", "),
			strings.Join(append(slices.Sorted(maps.Keys(found.Contexts)), InCluster), ", "))
	}
	chosen := clientcmd.NewNonInteractiveClientConfig(*found, name, nil, rules)
	config, err := chosen.ClientConfig()
	if err != nil {
		return nil, "", fmt.Errorf("context %q: %w", name, err)
	}
	namespace, _, err := chosen.Namespace()
	return config, namespace, err
}

// resources returns the resources of an API version by their kinds; none if the server doesn't have it.
func (c *Client) resources(ctx context.Context, apiVersion string) (map[string]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.served[apiVersion]; known != nil {
		return known, nil
	}
	root := "apis"
	if !strings.Contains(apiVersion, "/") {
		root = "api"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.server.JoinPath(root, apiVersion).String(), nil)
	if err != nil {
		return nil, err
	}
	response, err := c.plain.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusNotFound {
		return nil, nil // it may be installed later
	}
	var list metav1.APIResourceList
	if body, err := io.ReadAll(response.Body); err != nil || response.StatusCode != http.StatusOK {
		return nil, errors.Join(fmt.Errorf("ask for the resources of %s: %s", apiVersion, response.Status), err)
	} else if err := json.Unmarshal(body, &list); err != nil {
		return nil, fmt.Errorf("ask for the resources of %s: %w", apiVersion, err)
	}
	known := map[string]string{}
	for _, r := range list.APIResources {
		if !strings.Contains(r.Name, "/") {
			known[r.Kind] = r.Name
		}
	}
	c.served[apiVersion] = known
	return known, nil
}

// Serves reports whether the API server has a resource: "chaos-mesh.org/v1alpha1", "networkchaos".
func (c *Client) Serves(ctx context.Context, apiVersion, resource string) (bool, error) {
	known, err := c.resources(ctx, apiVersion)
	return slices.Contains(slices.Collect(maps.Values(known)), resource), err
}

func (c *Client) at(apiVersion, resource string) dynamic.ResourceInterface {
	version, _ := schema.ParseGroupVersion(apiVersion) // the server refuses an invalid one
	return c.api.Resource(version.WithResource(resource)).Namespace(c.Namespace)
}

// Create creates an object, which has the types of decoded JSON. The server refuses unknown fields.
func (c *Client) Create(ctx context.Context, object map[string]any) error {
	_, err := c.create(ctx, object)
	return err
}

func (c *Client) create(ctx context.Context, object map[string]any) (map[string]any, error) {
	o := &unstructured.Unstructured{Object: object}
	known, err := c.resources(ctx, o.GetAPIVersion())
	if err != nil {
		return nil, err
	}
	resource, ok := known[o.GetKind()]
	if !ok {
		return nil, fmt.Errorf("the Kubernetes cluster has no %s of %s", o.GetKind(), o.GetAPIVersion())
	}
	created, err := c.at(o.GetAPIVersion(), resource).Create(ctx, o, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict})
	if err != nil {
		return nil, err
	}
	return created.Object, nil
}

// Get returns an object, or nil if it doesn't exist.
func (c *Client) Get(ctx context.Context, apiVersion, resource, name string) (map[string]any, error) {
	found, err := c.at(apiVersion, resource).Get(ctx, name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return found.Object, nil
}

// Patch merges fields into an object (RFC 7386).
func (c *Client) Patch(ctx context.Context, apiVersion, resource, name string, fields map[string]any) error {
	data, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	_, err = c.at(apiVersion, resource).Patch(ctx, name, types.MergePatchType, data, metav1.PatchOptions{})
	return err
}

// Delete asks for the end of an object, and of those that it owns. It isn't an error if the object doesn't exist.
func (c *Client) Delete(ctx context.Context, apiVersion, resource, name string) error {
	after := metav1.DeletePropagationBackground
	err := c.at(apiVersion, resource).Delete(ctx, name, metav1.DeleteOptions{PropagationPolicy: &after})
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// list returns the objects with a label, or with a field, as JSON.
func (c *Client) list(ctx context.Context, resource string, by metav1.ListOptions, into any) error {
	found, err := c.at("v1", resource).List(ctx, by)
	if err != nil {
		return err
	}
	data, err := found.MarshalJSON()
	if err != nil {
		return err
	}
	return json.Unmarshal(data, into)
}
