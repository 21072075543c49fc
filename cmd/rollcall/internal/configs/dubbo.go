package configs

import (
	"encoding/json"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// hasDubboKey reports whether a key shows that Dubbo has generated the configuration. Each site's processes publish their own.
func hasDubboKey(k apiv1.ConfigKey) bool {
	return config.Key(k).IsMapping() || config.Key(k).IsDubboDefinition()
}

// isDubboApplication reports whether a difference with its contents is in an application's metadata. The key alone could be anybody's.
func isDubboApplication(d difference) bool {
	generated := func(one side) bool {
		var metadata struct {
			App      string          `json:"app"`
			Services json.RawMessage `json:"services"`
		}
		err := json.Unmarshal([]byte(one.content), &metadata)
		return one.md5 == "" || err == nil && metadata.App == d.DataID && metadata.Services != nil
	}
	return config.Key{Group: d.Group}.InDubboRevision() && generated(d.from) && generated(d.to)
}
