package etcd

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Compatible returns a driver of any server that speaks etcd's API. The given driver launches it. Requests and watches are those of
// etcd's client, and the cluster says which parts of the API the server lacks. If the server turns out to be etcd, the cluster also has
// etcd's statuses, hashes, and Admin lever.
func Compatible(d cluster.Driver) cluster.Driver {
	launch := d.Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		logClients(spec.ClientLog)
		if err = speak(ctx, c, featuresFor(spec)); err == nil && c.Bypass != nil {
			err = recognize(ctx, c, spec)
		}
		if err != nil {
			return nil, errors.Join(err, c.Close())
		}
		return c, nil
	}
	return d
}

// speak gives a cluster etcd's clients. Such servers may have keys of their own from the start, so the load gets a prefix.
func speak(ctx context.Context, c *cluster.Cluster, features []feature) error {
	name := "/whitewater-" + strings.ToLower(rand.Text()[:10])
	s := &system{foreign: true, nodes: map[history.NodeID]*node{}, dials: Access{}.dialler(false)}
	s.dials.proof = appendRange(nil, &history.Request{Kind: history.Get, Key: name}) // it may have no status
	for _, id := range c.Nodes {
		way, err := c.Reach(id)
		if err != nil {
			return err
		}
		s.nodes[id] = &node{id: id, endpoint: way.Endpoint}
	}
	found, revision, err := s.survey(ctx, c.Nodes[0], name+"-survey/", features)
	if err != nil {
		return &cluster.EnvironmentError{Doing: "try etcd's API on " + c.Driver, Err: err, Hint: "the first of its ports must serve that API, without TLS or logins"}
	}
	c.Data = &cluster.Data{Prefix: name + "/", Revision: revision}
	c.API = &cluster.API{Tried: len(features), FirstRevision: s.firstRevision, Adapt: found.adapt}
	for _, d := range found {
		c.API.Differences = append(c.API.Differences, d.name+": "+d.how)
	}
	c.Dial, c.Watch = s.dial, s.watch
	return nil
}

// differences are the features that a server lacks.
type differences []difference

type difference struct {
	*feature
	how string
}

// adapt implements cluster.API.Adapt. The survey has reported what is missing, and checks would only report it again and again, in place of
// what is new.
func (all differences) adapt(r history.Request) (history.Request, bool) {
	for _, d := range all {
		if d.neededBy != nil && d.neededBy(&r) {
			return r, false
		}
		if d.without != nil {
			r = d.without(r)
		}
	}
	return r, true
}
