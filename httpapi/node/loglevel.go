package node

import (
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// SetLogLevel sets the level of this node's log until it is restarted. Nacos has a log
// for each part; the names of those (`naming-…`, `core-…`, also `root`) all mean the one
// that there is, and other names are ignored as there.
func SetLogLevel(r *request.Context, log hclog.Logger) error {
	name, err := r.Bound("logName")
	if err != nil {
		return err
	}
	text, err := r.Bound("logLevel")
	if err != nil {
		return err
	}
	level := hclog.LevelFromString(text)
	if level == hclog.NoLevel {
		return registry.Invalid("logLevel", text, "must be trace, debug, info, warn, error or off")
	}
	if HasLog(name) {
		log.SetLevel(level)
		log.Warn("log level set by a request", "level", level.String(), "peer", r.Gin.Request.RemoteAddr)
	}
	return nil
}

// HasLog reports whether the name of one of Nacos' logs means this node's log.
func HasLog(name string) bool {
	return name == "root" || strings.HasPrefix(name, "naming-") || strings.HasPrefix(name, "core-")
}
