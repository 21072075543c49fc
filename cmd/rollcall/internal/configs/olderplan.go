package configs

import (
	"context"
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

// olderNode is a node of a release that makes no plans, as one meets during an upgrade. The planner then runs
// here, on what that node lists. It knows no listeners and no other namespaces.
type olderNode struct {
	api *api.Client
	// present holds the present versions by key, for the namespaces in listed.
	present map[apiv1.ConfigKey][]apiv1.ConfigVersion
	listed  map[string]bool
	// seen holds the versions that the planner was given, by revision.
	seen map[uint64]apiv1.ConfigVersion
}

func newOlderNode(c *api.Client) *olderNode {
	return &olderNode{c, map[apiv1.ConfigKey][]apiv1.ConfigVersion{}, map[string]bool{}, map[uint64]apiv1.ConfigVersion{}}
}

func (n *olderNode) plan(ctx context.Context, r apiv1.ConfigChanges) (plan apiv1.ConfigPlan, err error) {
	planner, err := configplan.New(configplan.Options{Force: r.Force, Strict: r.Strict, Allow: r.Allow}, n)
	if err != nil {
		return plan, err
	}
	for _, c := range r.Changes {
		if c.Action == apiv1.ConfigClone {
			return plan, errors.New("the node runs a release that cannot clone: upgrade it, or use configs export and import")
		}
		stored, err := n.stored(ctx, c)
		if err != nil {
			return plan, err
		}
		step, err := planner.Plan(configplan.Change{ConfigChange: c, Stored: stored})
		if err != nil {
			return plan, err
		}
		if target := (apiv1.ConfigTarget{ID: c.Namespace}); !slices.Contains(plan.Namespaces, target) {
			plan.Namespaces = append(plan.Namespaces, target)
		}
		described := step.Describe(n)
		if described.Source != nil { // the planner has hashed the stand-in for its text
			described.MD5 = described.Source.MD5
		}
		plan.Steps = append(plan.Steps, described)
	}
	return plan, nil
}

// stored is what the key of a change holds. The planner only compares the texts, so checksums stand in for them.
func (n *olderNode) stored(ctx context.Context, c apiv1.ConfigChange) (*config.Config, error) {
	listed, err := n.versions(ctx, c)
	var versions []*config.Version
	published := config.MD5(c.Content)
	for _, v := range slices.Backward(listed) {
		n.seen[v.Revision] = v
		one := &config.Version{Revision: v.Revision, Replaces: v.Replaces, MD5: v.MD5, Time: v.Time.UnixMilli(),
			Author: registry.Origin{User: v.Author.User, Addr: v.Author.Address},
			Value: config.Value{Content: v.MD5, Attributes: config.Attributes{
				Type: v.Type, AppName: v.AppName, Desc: v.Description, Tags: v.Tags, Use: v.Use, Effect: v.Effect, Schema: v.Schema}}}
		if v.MD5 == published {
			one.Content = c.Content
		}
		if v.Gray != nil {
			one.Gray = config.Gray(*v.Gray)
		}
		versions = append(versions, one)
	}
	return config.Assemble(configplan.KeyOf(c), versions), err
}

// versions holds the newest first. A publish or a deletion, of which there may be thousands, needs no history.
func (n *olderNode) versions(ctx context.Context, c apiv1.ConfigChange) ([]apiv1.ConfigVersion, error) {
	if c.Action != apiv1.ConfigPublish && c.Action != apiv1.ConfigDelete {
		return api.List[apiv1.ConfigVersion](ctx, n.api, api.Path("config", "history"), query(keyOf(c)))
	}
	if !n.listed[c.Namespace] {
		all, err := api.List[apiv1.ConfigSummary](ctx, n.api, api.Path("configs"), api.Query("namespace", c.Namespace))
		if err != nil {
			return nil, err
		}
		for _, summary := range all {
			if n.present[summary.ConfigKey] = summary.Grays; summary.Formal != nil {
				n.present[summary.ConfigKey] = append(summary.Grays, *summary.Formal)
			}
		}
		n.listed[c.Namespace] = true
	}
	return n.present[keyOf(c)], nil
}

// understood is a request without the fields that the node does not know. The plan has made their checks.
func (n *olderNode) understood(r apiv1.ConfigChanges) apiv1.ConfigChanges {
	older := apiv1.ConfigChanges{Changes: slices.Clone(r.Changes), Force: true}
	for i := range older.Changes {
		older.Changes[i].Force = false
	}
	return older
}

// Examine implements configplan.Syntax.
func (*olderNode) Examine(k config.Key, kind, content string) (configsyntax.Report, error) {
	return configsyntax.Examine(k.DataID, kind, content), nil
}

// Version implements configplan.Translator.
func (n *olderNode) Version(v *config.Version) apiv1.ConfigVersion { return n.seen[v.Revision] }

// Refusal implements configplan.Translator.
func (*olderNode) Refusal(err error) apiv1.Error {
	if e, ok := errors.AsType[*apiv1.Error](err); ok {
		return *e
	} else if errors.Is(err, registry.ErrGuardFailed) {
		return apiv1.Error{Code: apiv1.CodePreconditionFailed, Message: err.Error()}
	}
	return apiv1.Error{Code: apiv1.CodeInvalid, Message: err.Error()}
}
