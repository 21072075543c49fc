package form

import (
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// CheckPort reads the port that probes go to. Nacos answers 500 to 0 and to a text, and
// changes the cluster all the same.
func CheckPort(r *request.Context) (uint16, error) {
	text, err := r.Required("checkPort")
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || n == 0 {
		return 0, registry.Invalid("checkPort", text, "must be a number from 1 to 65535")
	}
	return uint16(n), nil
}

// ParseChecker reads a healthChecker parameter. An unknown type is refused: Nacos takes
// it for NONE and so switches the checks off.
func ParseChecker(text string) (registry.Checker, error) {
	c := registry.Checker{ExpectedCode: http.StatusOK}
	var bad error
	if _, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		scalar, _ := v.Scalar()
		switch key {
		case "type":
			c.Type = scalar
		case "path":
			c.Path = scalar
		case "headers":
			c.Headers = scalar
		case "expectedResponseCode":
			if c.ExpectedCode, bad = request.Integer(scalar); bad != nil {
				bad = registry.Invalid(key, scalar, "must be a status code")
			}
		case "user":
			c.User = scalar
		case "pwd":
			c.Password = scalar
		case "cmd":
			c.Command = scalar
		}
		return bad == nil
	}); bad == nil && !ok {
		bad = request.NotJSON("healthChecker", text, "object")
	}
	if c.Type != registry.CheckHTTP {
		c.ExpectedCode = 0
	}
	return c, bad
}

// Unprobed tells whether nothing probes the instances of a cluster of a service, which may
// be nil.
func Unprobed(service *registry.Service, cluster string) bool {
	if service == nil {
		return false
	}
	c, found := service.Cluster(cluster)
	return found && c.Checker.Type == registry.CheckNone
}
