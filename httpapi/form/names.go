// Package form reads what the parameters of a request mean in the words of registry: keys
// of services, instances, beats, metadata, selectors, pages. It validates in the order and
// with the texts of Nacos, and leaves the limits to registry. It starts no goroutines.
package form

import (
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Texts of Nacos 1.4.7 for a service name that is no `group@@name`.
const (
	badGroupedName = "Param 'serviceName' is illegal, it should be format as 'groupName@@serviceName'"
	emptyGroup     = "Param 'serviceName' is illegal, groupName can't be empty"
)

// Service is the key that a request names with namespaceId, groupName and serviceName
// (or dom), without the check of its form. The v3 API takes `@@` in a name literally.
func Service(r *request.Context) registry.ServiceKey {
	if r.V3 {
		grouped := r.Optional("groupName", registry.DefaultGroup) + "@@" + RawServiceName(r)
		return registry.ServiceKey{Namespace: Namespace(r), Grouped: grouped}
	}
	return registry.NewServiceKey(Namespace(r), r.Optional("groupName", ""), RawServiceName(r))
}

// Namespace is the namespace that a request names, else the default one.
func Namespace(r *request.Context) string {
	return r.Optional("namespaceId", registry.DefaultNamespace)
}

// RawServiceName is the trimmed parameter serviceName or, when that is blank, dom.
func RawServiceName(r *request.Context) string {
	return r.Optional("serviceName", r.Optional("dom", ""))
}

// RequiredService is the key of a route that needs a well-formed service name.
func RequiredService(r *request.Context) (registry.ServiceKey, error) {
	if RawServiceName(r) == "" {
		if v, _ := r.Params.Get("serviceName"); v == "" {
			return registry.ServiceKey{}, request.Missing("serviceName")
		}
		return registry.ServiceKey{}, request.Illegal(badGroupedName)
	}
	key := Service(r)
	return key, CheckGrouped(key.Grouped)
}

// BoundService is the key of a route whose serviceName Nacos binds by annotation.
func BoundService(r *request.Context) (registry.ServiceKey, error) {
	if RawServiceName(r) == "" {
		if _, err := r.Bound("serviceName"); err != nil {
			return registry.ServiceKey{}, err
		}
	}
	return Service(r), nil
}

// CheckGrouped applies NamingUtils.checkServiceNameFormat: Java's split drops empty
// parts at the end, so at least one part after the group must hold something.
func CheckGrouped(grouped string) error {
	group, rest, found := strings.Cut(grouped, "@@")
	if !found || strings.Trim(rest, "@") == "" {
		return malformedName(badGroupedName)
	}
	if request.JavaTrim(group) == "" {
		return malformedName(emptyGroup)
	}
	return nil
}

// malformedName is an error page in Nacos 2, where a servlet filter checks the name.
func malformedName(text string) error {
	page := &request.Error{Status: http.StatusBadRequest, Text: "Service name filter error,caused: " + text + ";", Page: true}
	return &request.Error{Status: http.StatusBadRequest, Text: text, Nacos2: page}
}

// CheckServiceKey is the rule of Nacos 1.4 for the name of a new service: its text for
// the characters of the name, ours for the limits. Handlers call CheckNewService.
func CheckServiceKey(key registry.ServiceKey) error {
	if !AllBytes(key.Grouped, "@.:_-") && len(key.Grouped) <= registry.MaxGroup+registry.MaxName {
		return request.Illegal("dom name can only have these characters: 0-9a-zA-Z-._:, current: " + key.Grouped)
	}
	return registry.ValidateClassicKey(key)
}

// CheckCluster is the same for a cluster.
func CheckCluster(name string) error {
	if !AllBytes(name, "-") && len(name) <= registry.MaxCluster {
		return request.Illegal("cluster name can only have these characters: 0-9a-zA-Z-, current: " + name)
	}
	return registry.ValidateCluster(name)
}

// AllBytes tells whether s holds ASCII letters, digits and the bytes of also.
func AllBytes(s, also string) bool {
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' {
			continue
		}
		if strings.IndexByte(also, c) < 0 {
			return false
		}
	}
	return true
}

// Cluster is the cluster that a write names: clusterName, else cluster, else DEFAULT.
// The oldest Java clients (0.1 to 0.4) send cluster as a JSON object with a name.
func Cluster(r *request.Context) string {
	name := clusterName(r)
	if name != "" {
		return name
	}
	name = r.Optional("cluster", "")
	if strings.HasPrefix(name, "{") {
		name = clusterOfObject(name)
	}
	if name == "" {
		return registry.DefaultCluster
	}
	return name
}

// clusterName is the parameter clusterName, "" when it is not set. The Python client 1.x
// sends the text `None` for a cluster that was not given, and none in its beats: taken
// at its word, each of its instances would be two.
func clusterName(r *request.Context) string {
	name := r.Optional("clusterName", "")
	if name == "None" && r.Agent().Kind == request.AgentPython {
		return ""
	}
	return name
}

func clusterOfObject(text string) string {
	name := ""
	if _, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		if key == "name" {
			name, _ = v.Scalar()
		}
		return true
	}); !ok {
		return text
	}
	return request.JavaTrim(name)
}

// Address reads ip, port and cluster of a write in the order in which Nacos checks
// them. The values themselves are checked by the caller.
func Address(r *request.Context, cluster string) (a registry.Address, err error) {
	a.Cluster = cluster
	if a.IP, err = requiredIP(r); err != nil {
		return a, err
	}
	a.Port, err = requiredPort(r)
	return a, err
}

func requiredIP(r *request.Context) (string, error) {
	ip, err := r.Required("ip")
	if err == nil && ip == "" {
		return "", request.Missing("ip")
	}
	return ip, err
}

func requiredPort(r *request.Context) (uint16, error) {
	text, err := r.Required("port")
	if err != nil {
		return 0, err
	}
	return request.Port(text)
}

// RequiredServiceUnchecked is the key of a service route, on which the form of a grouped
// name is not checked apart.
func RequiredServiceUnchecked(r *request.Context) (registry.ServiceKey, error) {
	if RawServiceName(r) == "" {
		return registry.ServiceKey{}, request.Missing("serviceName")
	}
	return Service(r), nil
}

// DomService is the service that dom names in the default group, unless dom itself says otherwise.
func DomService(r *request.Context, dom string) registry.ServiceKey {
	return registry.NewServiceKey(Namespace(r), registry.DefaultGroup, dom)
}

// StatusKey reads `[namespace##]group@@name`.
func StatusKey(text string) registry.ServiceKey {
	if namespace, grouped, found := strings.Cut(text, "##"); found {
		return registry.ServiceKey{Namespace: namespace, Grouped: grouped}
	}
	return registry.ServiceKey{Namespace: registry.DefaultNamespace, Grouped: text}
}

// PathKey is the last parameter of a route's path. It may hold slashes; one at its end counts
// only if it is escaped.
func PathKey(r *request.Context) string {
	key := strings.TrimPrefix(r.Gin.Param("key"), "/")
	if strings.HasSuffix(r.Gin.Request.URL.EscapedPath(), "/") {
		return strings.TrimSuffix(key, "/")
	}
	return key
}

// ServiceSpec reads metadata and selector and validates the whole.
func ServiceSpec(r *request.Context, key registry.ServiceKey, spec *registry.ServiceSpec) (err error) {
	text, _ := r.Params.Get("metadata")
	if spec.Metadata, err = ParseMetadata(text); err != nil {
		return err
	}
	if err := registry.ValidateMetadata(spec.Metadata); err != nil {
		return err
	}
	if spec.Selector, err = ParseSelector(r.Optional("selector", "")); err != nil {
		return err
	}
	return registry.ValidateServiceKey(key)
}
