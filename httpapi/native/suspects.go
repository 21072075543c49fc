package native

import (
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// nameConfigs adds to problems the configurations that may have caused them. They are only a hint, so a node that
// cannot read configurations still lists the problems.
func (h troubles) nameConfigs(c *rest.Call, s *survey, found []apiv1.Problem) {
	if len(found) == 0 {
		return
	}
	access := h.Configs(c.Request)
	state, err := access.Local(c)
	if err != nil {
		return
	}
	suspects := problems.Suspects{Now: h.Now(), View: s.view, Timeline: h.Inspector, Configs: readableConfigs{state, access, c, len(s.Unheard) > 0}}
	suspects.Name(found)
}

// readableConfigs implements problems.Configs for one caller.
type readableConfigs struct {
	configservice.View
	access configservice.Access
	call   *rest.Call
	// memberSilent says that each lookup of listeners would last until its time limit.
	memberSilent bool
}

func (r readableConfigs) Listeners(key config.Key) []problems.Listener {
	if r.memberSilent {
		return nil
	}
	var found []problems.Listener
	for _, l := range r.access.RecentWatches(r.call, key) {
		for _, host := range l.Hosts() {
			found = append(found, problems.Listener{App: l.App, Host: host})
		}
	}
	return found
}
