package fit

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Subjects returns all that a valid scenario asks for. store is that of its target file, or nil. demand says how firmly the user asks for
// a fault that is drawn at random, or in a storm. Everything else is required, except routine maintenance.
func Subjects(s *scenarios.Scenario, store *target.Store, demand func(fault string) capability.Demand) []capability.Subject {
	all := slices.Concat(OfCompose(store), faultSubjects(s, store, demand), loadSubjects(s))
	if s.Checker.PowerCuts {
		all = append(all, PowerCutsCheck)
	}
	if s.Target.Net && (store == nil || store.Compose == nil) { // containers include their networks
		all = append(all, OwnNetworks)
	}
	return all
}

// InNamespaces reports whether the links between a scenario's members are those of their network namespaces.
func InNamespaces(s *scenarios.Scenario, store *target.Store) bool {
	return s.Target.Net && store != nil && !store.Linked()
}

func faultSubjects(s *scenarios.Scenario, store *target.Store, demand func(fault string) capability.Demand) (all []capability.Subject) {
	add := func(step nemesis.Step, drawn bool) {
		f, err := nemesis.Find(step.Fault)
		if err != nil {
			return
		}
		inNamespaces := InNamespaces(s, store)
		subject, options := OfFault(&f, inNamespaces), slices.Concat(ofStep(step), ofVariant(&f, step, inNamespaces))
		switch {
		case step.Beside:
			subject.Role, subject.Demand = capability.Routine, capability.Optional
		case drawn && f.Least > s.Target.Nodes: // it is never drawn, whatever else it lacks
			subject.Demand, options = capability.Optional, nil
		case drawn:
			subject.Demand = demand(f.Name)
		}
		all = append(append(all, subject), options...)
	}
	for _, name := range s.Faults.Random {
		variant, _ := nemesis.ParseFaultFlag(s.Faults.Variants[name] + "@0s") // most faults have none, and the plan reports a wrong one
		add(nemesis.Step{Fault: name, Target: variant.Target, Shape: variant.Shape}, true)
	}
	for _, at := range s.Faults.At {
		add(nemesis.Step{Fault: at.Do, Target: nemesis.Target(at.Target), Shape: at.Shape, On: at.On, Storm: at.Storm}, false)
	}
	for _, name := range s.Faults.Storm.Of {
		add(nemesis.Step{Fault: name, Storm: true}, true)
	}
	for _, name := range s.Faults.Beside {
		add(nemesis.Step{Fault: name, Beside: true}, true)
	}
	if len(s.Faults.Script) > 0 {
		add(nemesis.Step{Fault: "script"}, false)
	}
	return all
}

func loadSubjects(s *scenarios.Scenario) (all []capability.Subject) {
	if lines, _ := history.ParseLines(s.Load.Requests); len(lines) > 0 { // the plan reports a wrong line
		list := ofFeatures("load.requests")
		if slices.ContainsFunc(lines, OpensWatch) {
			list = ofFeatures(list.Name, capability.Watches)
		}
		list.Requires = append(list.Requires, ofRequests(KindsOf(lines)))
		all = append(all, list)
	}
	s, _ = UsualMix(s, nil)
	for _, name := range Running(s.Load) {
		if w, err := workloads.Find(name); err == nil {
			all = append(all, ofWorkload(&w, sendsOf(s, w)))
		}
	}
	return all
}

// NeedsLinks reports whether a scenario has a fault that would be possible if its members had network namespaces with links between them.
func NeedsLinks(s *scenarios.Scenario, store *target.Store) bool {
	separated := *s
	separated.Target.Net = true
	subjects := faultSubjects(&separated, store, func(string) capability.Demand { return capability.Required })
	return slices.ContainsFunc(subjects, func(subject capability.Subject) bool {
		return slices.Contains(subject.Requires, ofLinks(true)) && len(InStore(store, subject)) == 0
	})
}

// NeedsClient reports whether any of some subjects depends on what a client supports beyond reads and writes.
func NeedsClient(subjects []capability.Subject) bool {
	basic := []capability.Requirement{
		ofRequests(nil), ofRequests([]history.Kind{history.Get}), ofRequests([]history.Kind{history.Put}),
		ofRequests([]history.Kind{history.Get, history.Put}),
	}
	dependsOnClient := func(r capability.Requirement) bool {
		return r.Kind == capability.Operator || r == capability.OfFeature(capability.Watches) || r.Kind == capability.Requests && !slices.Contains(basic, r)
	}
	return slices.ContainsFunc(subjects, func(subject capability.Subject) bool { return slices.ContainsFunc(subject.Requires, dependsOnClient) })
}
