package fit

import (
	"context"
	"fmt"
	"maps"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// LoadCompose completes a store from its Compose file, if it has one.
func LoadCompose(ctx context.Context, store *target.Store) error {
	project := store.Compose
	if project == nil {
		return nil
	}
	if err := project.Load(ctx, store.Folder, store.Ports, store.PortNumbers); err != nil {
		return err
	}
	if store.Nodes != 0 && store.Nodes != len(project.Members) {
		return fmt.Errorf("nodes: %s has %d members, got %d", project.File(), len(project.Members), store.Nodes)
	}
	store.Nodes = len(project.Members)
	if store.Described != nil { // a response may quote one of the file's secrets
		api := *store.Described
		api.Secrets = maps.Clone(project.Secrets)
		maps.Copy(api.Secrets, store.Described.Secrets)
		store.Described = &api
	}
	return nil
}

// ProvideImages builds those of a store's Compose file, if it has one. store and say may be nil.
func ProvideImages(ctx context.Context, store *target.Store, say func(step string)) error {
	if store == nil || store.Compose == nil {
		return nil
	}
	for _, build := range store.EachBuild() {
		if err := LoadCompose(ctx, build); err != nil {
			return err
		}
		if err := build.Compose.Provide(ctx, say); err != nil {
			return err
		}
	}
	return nil
}

// OfCompose returns a subject for the containers of a store's Compose file, and one for each of its settings that isn't applied. store may
// be nil.
func OfCompose(store *target.Store) []capability.Subject {
	if store == nil || store.Compose == nil {
		return nil
	}
	all := []capability.Subject{ofFeatures("a Compose file", capability.Containers)}
	for _, d := range store.Compose.Differences {
		requires := []capability.Requirement{{Kind: capability.Setting, Name: d.Subject}}
		all = append(all, capability.Subject{Role: capability.Option, Name: d.Subject, Requires: requires, Demand: capability.Optional})
	}
	return all
}
