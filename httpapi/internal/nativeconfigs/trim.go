package nativeconfigs

import (
	"encoding/binary"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

type usageInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	rest.Paging
}

// usage lists the keys that the caller may read, the largest first.
func (handlers) usage(c *call, in *usageInput) (apiv1.Page[apiv1.ConfigHolder], error) {
	state, err := c.configs.Local(c)
	if err != nil {
		return apiv1.Page[apiv1.ConfigHolder]{}, err
	}
	return rest.Paginate(in.Paging, slices.Values(slices.SortedFunc(state.Stored(in.Namespace), config.LargestFirst)),
		func(key []byte, s *config.Config) []byte {
			return appendKey(binary.BigEndian.AppendUint64(key, ^uint64(s.Weight().Total())), s)
		},
		func(s *config.Config) apiv1.ConfigHolder {
			return apiv1.ConfigHolder{ConfigKey: apiv1.ConfigKey(s.Key), ConfigUsage: apiv1.ConfigUsage(s.Weight()), Versions: len(s.Versions), Deleted: !s.Live()}
		})
}

type trimPlanInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default; public with a dataId."`
	Group     string `query:"group" doc:"Only with a dataId; DEFAULT_GROUP by default."`
	DataID    string `query:"dataId" doc:"All configurations by default."`
	KeepBytes int64  `query:"keepBytes" minimum:"0" doc:"The history that the selected configurations keep together."`
	rest.Paging
}

func (handlers) trimPlan(c *call, in *trimPlanInput) (page apiv1.Page[apiv1.ConfigTrimItem], _ error) {
	state, err := c.configs.Confirmed(c)
	if err != nil {
		return page, err
	}
	selected := state.Stored(in.Namespace)
	if in.DataID != "" {
		ref := Ref{in.Namespace, in.Group, in.DataID}
		e, err := ref.open(c)
		if err != nil {
			return page, err
		}
		if state.Get(e) == nil {
			return page, rest.Errorf(apiv1.CodeNotFound, "configuration %s does not exist", ref.key())
		}
		selected = slices.Values([]*config.Config{state.Get(e)})
	} else if in.Group != "" {
		return page, registry.Invalid("group", in.Group, "needs a dataId")
	} else if in.Namespace != "" && len(slices.Collect(selected)) == 0 {
		return page, rest.Errorf(apiv1.CodeNotFound, "namespace %q has no configurations", in.Namespace)
	}
	return rest.Paginate(in.Paging, slices.Values(config.PlanTrim(selected, in.KeepBytes)),
		func(key []byte, cut config.Cut) []byte { return appendKey(key, cut.Before) },
		func(cut config.Cut) apiv1.ConfigTrimItem {
			return apiv1.ConfigTrimItem{
				ConfigCut: apiv1.ConfigCut{ConfigKey: apiv1.ConfigKey(cut.Key), Through: cut.Through},
				Versions:  len(cut.Before.Versions) - len(cut.After.Versions), Left: len(cut.After.Versions),
				FreedBytes: cut.Before.Weight().Total() - cut.After.Weight().Total(),
			}
		})
}

func (handlers) trim(c *call, in *struct{ Body apiv1.ConfigTrim }) (apiv1.Result, error) {
	ops := rest.Map(in.Body.Cuts, func(cut apiv1.ConfigCut) config.Op {
		return config.Op{Action: config.Trim, Key: config.Key(cut.ConfigKey), Through: cut.Through}
	})
	result, err := c.configs.Writer().Write(c, config.Write{Ops: ops})
	return apiv1.Result{Index: result.Index, Changed: result.Changed}, err
}
