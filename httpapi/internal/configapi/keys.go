package configapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// maxPeeked bounds how much of a long poll is parsed for a caller who may be refused, in bytes.
const maxPeeked = 4 << 10

// Keys are the first ones that a request names, if its route is one at which SDKs read, publish or listen.
func Keys(r *request.Context, rt request.Route, most int) (keys []config.Key) {
	c := call{exchange: r}
	if rt.Method == http.MethodPost && strings.HasSuffix(rt.Path, "/listener") {
		watches := RefusedWatches(r, false)
		for _, w := range watches[:min(len(watches), most)] {
			keys = append(keys, w.Key())
		}
		return keys
	}
	if c.param("dataId") == "" || !slices.Contains(FastPaths(), rt.Path) {
		return nil
	}
	return []config.Key{config.NewKey(c.param(c.names().namespace), c.param(c.names().group), c.param("dataId"))}
}

// RefusedWatches are the first ones of a long poll, or if asked all for which there is memory. A malformed list has none.
func RefusedWatches(r *request.Context, all bool) []configservice.Watch {
	c := call{exchange: r}
	list := c.param("Listening-Configs")
	if !all || c.reserveWatches(list) != nil {
		list = list[:min(len(list), maxPeeked)]
	}
	watches, _ := parseWatches(list)
	return watches
}
