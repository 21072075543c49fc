package nativeconfigs

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type listInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	Filter
	Deleted bool   `query:"deleted" doc:"List instead the deleted configurations that still have a history."`
	Sort    string `query:"sort" enum:"name,dataId,time" default:"name" doc:"name is by namespace, group and dataId. time puts the last changed first; a publish that changed nothing counts."`
	Groups  bool   `query:"groups" doc:"Also list the groups."`
	rest.Paging
}

func (h handlers) list(c *call, in *listInput) (out apiv1.ConfigList, _ error) {
	state, err := c.configs.Local(c)
	if err != nil {
		return out, err
	}
	found, position := in.selected(state, in.Namespace, in.Deleted), appendKey
	if in.Groups {
		out.Groups = groupsOf(found)
	}
	switch in.Sort {
	case "dataId": // equal ones stay in the order of keys
		slices.SortStableFunc(found, func(a, b *config.Config) int { return cmp.Compare(a.Key.DataID, b.Key.DataID) })
		position = func(key []byte, s *config.Config) []byte {
			return rest.AppendKey(key, s.Key.DataID, s.Key.Namespace, s.Key.Group)
		}
	case "time": // revisions grow with time, and no two are equal
		slices.SortFunc(found, func(a, b *config.Config) int { return cmp.Compare(lastVersion(b).Revision, lastVersion(a).Revision) })
		position = func(key []byte, s *config.Config) []byte {
			return binary.BigEndian.AppendUint64(key, ^lastVersion(s).Revision)
		}
	}
	out.Page, err = rest.Paginate(in.Paging, slices.Values(found), position, func(s *config.Config) apiv1.ConfigSummary { return summary(c, s) })
	return out, err
}

const maxGroups = 1000

func groupsOf(configs []*config.Config) []string {
	groups := rest.Map(configs, func(s *config.Config) string { return s.Key.Group })
	slices.Sort(groups)
	groups = slices.Compact(groups)
	return groups[:min(len(groups), maxGroups)]
}

func appendKey(key []byte, s *config.Config) []byte {
	return rest.AppendKey(key, s.Key.Namespace, s.Key.Group, s.Key.DataID)
}

func lastVersion(s *config.Config) *config.Version { return s.Versions[len(s.Versions)-1] }

type getInput struct {
	Ref
	Gray     string `query:"gray" doc:"The name of a gray content."`
	Revision uint64 `query:"revision" doc:"A revision from the history."`
}

func (h handlers) get(c *call, in *getInput) (apiv1.Config, error) {
	_, stored, err := c.stored(in.Ref)
	if err != nil {
		return apiv1.Config{}, err
	}
	k := config.NewKey(in.Namespace, in.Group, in.DataID)
	v, err := configplan.Content(k, stored, in.Gray)
	if in.Revision != 0 {
		v, err = configplan.Earlier(k, stored, in.Revision)
	}
	if err != nil {
		return apiv1.Config{}, err
	}
	c.etag.SetETag(v.Revision)
	return apiv1.Config{ConfigSummary: summary(c, stored), Version: version(v), Content: v.Content, EncryptedDataKey: v.EncryptedDataKey}, nil
}

// stored is nil for a key that holds nothing.
func (c *call) stored(ref Ref) (configservice.Entry, *config.Config, error) {
	e, err := ref.open(c)
	if err != nil {
		return e, nil, err
	}
	state, err := c.configs.Local(c)
	if err != nil {
		return e, nil, err
	}
	return e, state.Get(e), nil
}

type historyInput struct {
	Ref
	rest.Paging
}

// history lists every stored version, so also a present content that is older than the last 100 changes.
func (h handlers) history(c *call, in *historyInput) (apiv1.Feed[apiv1.ConfigVersion], error) {
	var versions []apiv1.ConfigVersion
	_, stored, err := c.stored(in.Ref)
	if err != nil {
		return apiv1.Feed[apiv1.ConfigVersion]{}, err
	}
	before, err := in.Before()
	if stored != nil {
		for _, v := range slices.Backward(stored.Versions) {
			if before == 0 || v.Revision < before {
				versions = append(versions, historyEntry(stored, v))
			}
		}
	}
	return rest.Feed(in.Paging, versions, func(v apiv1.ConfigVersion) uint64 { return v.Revision }), err
}

func summary(c *call, stored *config.Config) apiv1.ConfigSummary {
	k := stored.Key
	s := apiv1.ConfigSummary{ConfigKey: apiv1.ConfigKey(k), Grays: rest.Map(stored.Grays, version),
		Encrypted: config.Encrypted(k.DataID), Writable: c.configs.Writer().Allows(k)}
	s.Draftable = s.Writable || c.configs.Writer().Drafts(k)
	if stored.Formal != nil {
		s.Formal = new(version(stored.Formal))
	}
	if !stored.Live() {
		s.Deletion = new(historyEntry(stored, lastVersion(stored)))
	}
	return s
}

func version(v *config.Version) apiv1.ConfigVersion {
	return apiv1.ConfigVersion{
		Revision: v.Revision, Replaces: v.Replaces, Deleted: v.Deleted(), Gray: gray(v), MD5: v.MD5, Bytes: len(v.Content),
		ConfigAttributes: apiv1.ConfigAttributes{
			Type: v.Type, AppName: v.AppName, Description: v.Desc, Tags: v.Tags, Use: v.Use, Effect: v.Effect, Schema: v.Schema},
		Time: apiv1.Time(v.Time), Author: *view.Origin(&v.Author),
		Reason: v.Reason, Kind: kinds[v.Cause.Kind], From: v.Cause.From, FromGray: v.Cause.Gray,
	}
}

var kinds = map[config.CauseKind]string{
	config.RolledBack: apiv1.ConfigKindRollback, config.Promoted: apiv1.ConfigKindPromote,
	config.Restored: apiv1.ConfigKindRestore, config.Cloned: apiv1.ConfigKindClone,
}

// historyEntry is a version as a history shows it: it replaces one that can still be read, if there is any.
func historyEntry(stored *config.Config, v *config.Version) apiv1.ConfigVersion {
	entry := version(v)
	if before := stored.Before(v); before != nil {
		entry.Replaces, entry.Repeats = before.Revision, stored.Repeats(v)
	}
	return entry
}

func gray(v *config.Version) *apiv1.ConfigGray {
	if v.Gray.Name == "" {
		return nil
	}
	return new(apiv1.ConfigGray(v.Gray))
}
