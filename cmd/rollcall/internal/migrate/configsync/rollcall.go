package configsync

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"

	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Rollcall is the cluster that gets the configurations.
type Rollcall struct {
	API     *api.Client
	Limiter *rate.Limiter
}

// Check fails if the cluster cannot take configurations.
func (r Rollcall) Check(ctx context.Context) error {
	_, err := api.First[apiv1.ConfigSummary](ctx, r.API, api.Path("configs"), api.Query("namespace", LedgerNamespace), 1)
	return err
}

// list reads the configurations of the namespaces in scope, or of all, and the ledgers.
func (r Rollcall) list(ctx context.Context, scope []string) (map[apiv1.ConfigKey]apiv1.ConfigSummary, error) {
	if len(scope) > 0 && !slices.Contains(scope, LedgerNamespace) {
		scope = append(slices.Clone(scope), LedgerNamespace)
	}
	all, err := api.ListIn[apiv1.ConfigSummary](ctx, r.API, api.Path("configs"), scope)
	listed := make(map[apiv1.ConfigKey]apiv1.ConfigSummary, len(all))
	for _, summary := range all {
		listed[summary.ConfigKey] = summary
	}
	return listed, err
}

func (r Rollcall) version(ctx context.Context, k apiv1.ConfigKey, revision uint64) (read apiv1.Config, err error) {
	if err := r.Limiter.Wait(ctx); err != nil {
		return read, err
	}
	query := api.Query("namespace", k.Namespace, "group", k.Group, "dataId", k.DataID, "revision", strconv.FormatUint(revision, 10))
	err = r.API.Get(ctx, api.Path("config"), query, &read)
	return read, err
}

// write makes all changes or none. Their conditions make it safe to repeat.
func (r Rollcall) write(ctx context.Context, changes []apiv1.ConfigChange, reason string) (result apiv1.ConfigResult, err error) {
	if err := r.Limiter.Wait(ctx); err != nil {
		return result, err
	}
	// Nacos never parses a content, and may have namespaces with similar ids.
	body := apiv1.ConfigChanges{Changes: changes, Force: true, Allow: []string{apiv1.WarnSimilarNamespace}}
	request := api.Request{Method: http.MethodPost, Path: api.Path("configs", "changes"), Query: api.Query("reason", reason), Repeatable: true, Body: body}
	err = r.API.Do(ctx, request, &result)
	return result, err
}

// configOf converts a summary, which lacks the texts and the data keys.
func configOf(summary apiv1.ConfigSummary) plan.Config {
	c := plan.Config{Contents: map[string]plan.Content{}}
	if v := summary.Formal; v != nil {
		c.Attributes, c.Contents[""] = v.ConfigAttributes, plan.Content{MD5: v.MD5, Revision: v.Revision}
	}
	for _, v := range summary.Grays {
		c.Contents[v.GrayName()] = plan.Content{Gray: *v.Gray, MD5: v.MD5, Revision: v.Revision}
	}
	return c
}

func changeOf(action string, k apiv1.ConfigKey, ifRevision uint64) apiv1.ConfigChange {
	return apiv1.ConfigChange{Action: action, Namespace: k.Namespace, Group: k.Group, DataID: k.DataID, IfRevision: &ifRevision}
}

// changesOf returns the changes that turn ours into theirs, gray deletions first. Equal contents get none.
func changesOf(k apiv1.ConfigKey, theirs, ours plan.Config) (changes []apiv1.ConfigChange) {
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(ours.Contents))) {
		if _, stays := theirs.Contents[name]; !stays {
			change := changeOf(apiv1.ConfigDelete, k, ours.Contents[name].Revision)
			if name != "" {
				change.Gray = &apiv1.ConfigGray{Name: name}
			}
			changes = append(changes, change)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(theirs.Contents)) {
		content, a := theirs.Contents[name], theirs.Attributes
		if content.Same(ours.Contents[name]) && (name != "" || a == ours.Attributes) {
			continue
		}
		change := changeOf(apiv1.ConfigPublish, k, ours.Contents[name].Revision)
		change.Content, change.EncryptedDataKey, change.Type = content.Text, &content.DataKey, &a.Type
		if name != "" {
			change.Gray = &content.Gray
		} else {
			change.AppName, change.Description, change.Tags = &a.AppName, &a.Description, &a.Tags
			change.Use, change.Effect, change.Schema = &a.Use, &a.Effect, &a.Schema
		}
		changes = append(changes, change)
	}
	return changes
}

// validate applies rollcall's rules without a request, so that a dry run names what would be refused.
func validate(k apiv1.ConfigKey, c plan.Config) error {
	a, size := c.Attributes, 0
	for _, name := range slices.Sorted(maps.Keys(c.Contents)) {
		content := c.Contents[name]
		op := config.Op{Action: config.Put, Key: config.Key(k), Gray: config.Gray(content.Gray), Value: config.Value{
			Content: content.Text, EncryptedDataKey: content.DataKey,
			Attributes: config.Attributes{Type: a.Type, AppName: a.AppName, Desc: a.Description, Tags: a.Tags, Use: a.Use, Effect: a.Effect, Schema: a.Schema},
		}}
		if err := op.Validate(); err != nil && name != "" {
			return fmt.Errorf("gray content %s: %w", name, err)
		} else if err != nil {
			return err
		}
		size += op.Size()
	}
	if grays := len(c.Contents) - 1; grays > config.MaxGrays {
		return fmt.Errorf("it has %d gray contents, more than the limit of %d", grays, config.MaxGrays)
	}
	if size > config.MaxWrite {
		return fmt.Errorf("with its gray contents it has %d bytes, more than the limit of %d for one write", size, config.MaxWrite)
	}
	return nil
}
