package nativeconfigs

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const zipType = "application/octet-stream"

var errLargeExport = rest.Errorf(apiv1.CodeTooLarge, "an export may hold at most %d configurations, %d bytes of content and %d bytes when packed: "+
	"select fewer by group or search", configzip.MaxItems, configzip.MaxContents, configzip.MaxPacked)

type exportInput struct {
	Namespace string   `query:"namespace" default:"public"`
	Names     []string `query:"names" doc:"Only these, each GROUP/DATAID, as far as they exist."`
	Filter
}

func (h handlers) export(c *call, in *exportInput) error {
	state, err := c.configs.Local(c)
	if err != nil {
		return err
	}
	if err := config.ValidateNamespace(in.Namespace); err != nil {
		return err
	}
	named := make(map[string]bool, len(in.Names))
	for _, name := range in.Names {
		named[name] = true
	}
	selected := slices.DeleteFunc(in.selected(state, in.Namespace, false), func(s *config.Config) bool {
		return s.Formal == nil || len(named) > 0 && !named[s.Key.Group+"/"+s.Key.DataID]
	})
	size := 0
	for _, stored := range selected {
		size += len(stored.Formal.Content)
	}
	switch {
	case len(selected) == 0:
		return rest.Errorf(apiv1.CodeNotFound, "nothing to export: no configuration that you may read matches in namespace %s", in.Namespace)
	case len(selected) > configzip.MaxItems || size > configzip.MaxContents:
		return errLargeExport
	}
	r := c.Request
	return r.Building(configzip.PackCost(len(selected)), func() error {
		packed, err := configzip.Pack(configzip.V2, rest.Map(selected, configzip.ItemOf), r.Start, r.Reserve)
		if errors.Is(err, configzip.ErrTooLarge) {
			return errLargeExport
		} else if err != nil {
			return err
		}
		r.Gin.Header("Cache-Control", "no-store")
		r.Gin.Header(apiv1.CountHeader, fmt.Sprint(len(selected)))
		return r.Write(http.StatusOK, []string{zipType}, packed)
	})
}
