package operator

import (
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Nacos2Routes are the v1 routes with which only Nacos 2 describes itself.
func (h *Core) Nacos2Routes() []request.Route {
	return []request.Route{
		request.Get(request.NamingPrefix+"/health/checkers", request.Shared, checkerTypes),
		request.Get(request.NamingPrefix+"/service/selector/types", request.Shared, selectorTypes),
		request.Get(request.NamingPrefix+"/operator/distro/client", request.Shared, h.responsibleForClient),
		request.Get(request.NamingPrefix+"/ops/distro/client", request.Shared, h.responsibleForClient),
	}
}

func checkerTypes(r *request.Context) error { return request.Answer(r, encode.CheckerTypes()) }

func selectorTypes(r *request.Context) error {
	return request.Answer(r, map[string]any{"code": http.StatusOK, "message": nil, "data": []string{registry.SelectorLabel, registry.SelectorNone}})
}

// responsibleForClient names this node, since every node serves every client.
func (h *Core) responsibleForClient(r *request.Context) error {
	for _, name := range []string{"ip", "port"} {
		if _, err := r.Bound(name); err != nil {
			return err
		}
	}
	return request.Answer(r, map[string]string{"responsibleServer": node.Self(h.Cluster).Address})
}

// nacos2State is the server state of Nacos 2, in which every value is a string or null.
func (h *Core) nacos2State(mode string, port int, needsLogin bool) map[string]any {
	auth := strconv.FormatBool(needsLogin)
	return map[string]any{
		"version": "2.5.1", "startup_mode": mode, "standalone_mode": mode, "function_mode": nil,
		"server_port": strconv.Itoa(port), "maxContent": strconv.Itoa(config.MaxContent), "console_ui_enabled": "true",
		"auth_enabled": auth, "login_page_enabled": auth, "auth_system_type": "nacos", "auth_admin_request": "false",

		// rollcall has no such settings, and shows Nacos' defaults.
		"datasource_platform": "", "plugin_datasource_log_enabled": "false", "config_retention_days": "30",
		"isHealthCheck": "true", "maxHealthCheckFailCount": "12", "notifyConnectTimeout": "100", "notifySocketTimeout": "200",
		"isManageCapacity": "true", "isCapacityLimitCheck": "false", "defaultClusterQuota": "100000", "defaultGroupQuota": "200",
		"defaultMaxSize": "102400", "defaultMaxAggrCount": "10000", "defaultMaxAggrSize": "1024",
	}
}
