package message

import (
	"encoding/json"
	"fmt"
	"strings"
	"unsafe"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Decode reads a request's body. An empty body is an empty request. The error says where
// the body is no JSON of the request's form.
func Decode(body []byte, into any) error {
	if len(body) == 0 || decodeDirect(body, into) {
		return nil
	}
	if err := json.Unmarshal(body, into); err != nil {
		return fmt.Errorf("request body: %w", configsyntax.ExplainJSON(unsafe.String(&body[0], len(body)), err)) // which keeps nothing
	}
	return nil
}

// Service is what every naming request says of its service.
type Service struct {
	Namespace   Text `json:"namespace"`
	ServiceName Text `json:"serviceName"`
	GroupName   Text `json:"groupName"`
}

// NamespaceID is the namespace: empty, missing and `public` are one.
func (s Service) NamespaceID() string {
	if id := strings.TrimSpace(string(s.Namespace)); id != "" {
		return id
	}
	return registry.DefaultNamespace
}

// Group is the group, DEFAULT_GROUP when none was given.
func (s Service) Group() string {
	if g := strings.TrimSpace(string(s.GroupName)); g != "" {
		return g
	}
	return registry.DefaultGroup
}

// Key is the service's key. A name that holds `@@` must be `group@@name` with the group
// that the request names, or the request must name none. The error is an ErrInvalid.
func (s Service) Key() (registry.ServiceKey, error) {
	name := strings.TrimSpace(string(s.ServiceName))
	if name == "" {
		return registry.ServiceKey{}, registry.Invalid("serviceName", string(s.ServiceName), "must not be empty")
	}
	group := s.Group()
	if before, after, grouped := strings.Cut(name, "@@"); grouped {
		if before == "" || s.GroupName != "" && before != group || strings.Contains(after, "@@") {
			return registry.ServiceKey{}, registry.Invalid("serviceName", name, "must be a plain name, or group@@name with the group of the request")
		}
		group, name = before, after
	}
	key := registry.NewServiceKey(s.NamespaceID(), group, name)
	return key, registry.ValidateServiceKey(key)
}

// ConnectionSetup is the first message of a stream.
type ConnectionSetup struct {
	ClientVersion Text            `json:"clientVersion"`
	Tenant        Text            `json:"tenant"`
	Labels        map[string]Text `json:"labels"`
	// AbilityTable is nil for clients that negotiate nothing; an empty one counts.
	AbilityTable map[string]Flag `json:"abilityTable"`
}

// Instance is an instance as a request describes it. Ids, the name of the service and what
// follows from the metadata are not read.
type Instance struct {
	InstanceID  Text            `json:"instanceId"`
	IP          Text            `json:"ip"`
	Port        Number          `json:"port"`
	Weight      Number          `json:"weight"`
	Healthy     Flag            `json:"healthy"`
	Enabled     Flag            `json:"enabled"`
	ClusterName Text            `json:"clusterName"`
	Metadata    map[string]Text `json:"metadata"`
}

// Spec is the instance in the registry's words, of the given kind and application, and
// valid, else the error is an ErrInvalid that names field and value.
func (i *Instance) Spec(ephemeral bool, app string) (registry.Spec, error) {
	port := i.Port.Or(0)
	if port < 0 || port > 65535 || port != float64(uint16(port)) {
		return registry.Spec{}, registry.Invalid("port", fmt.Sprint(port), "must be a whole number from 0 to 65535")
	}
	cluster := strings.TrimSpace(string(i.ClusterName))
	if cluster == "" {
		cluster = registry.DefaultCluster
	}
	pairs := make([]registry.Pair, 0, len(i.Metadata))
	for k, v := range i.Metadata {
		pairs = append(pairs, registry.Pair{Key: k, Value: string(v)})
	}
	s := registry.Spec{
		Address:   registry.Address{Cluster: cluster, IP: strings.TrimSpace(string(i.IP)), Port: uint16(port)},
		Ephemeral: ephemeral, Enabled: i.Enabled.Or(true), Healthy: i.Healthy.Or(true),
		Weight: i.Weight.Or(1), App: app, Metadata: registry.NewMetadata(pairs),
	}
	if len(i.InstanceID) <= registry.MaxInstanceID {
		s.InstanceID = string(i.InstanceID)
	}
	_, err := registry.ValidateSpec(s)
	return s, err
}

// Addresses is the instance's address, or none when i is nil or its address is not valid.
func (i *Instance) Addresses() []registry.Address {
	if i == nil {
		return nil
	}
	s, err := (&Instance{IP: i.IP, Port: i.Port, ClusterName: i.ClusterName}).Spec(true, "")
	if err != nil {
		return nil
	}
	return []registry.Address{s.Address}
}

// InstanceRequest registers or deregisters one instance, ephemeral or persistent as its
// type says.
type InstanceRequest struct {
	Service
	Type     Text      `json:"type"`
	Instance *Instance `json:"instance"`
}

// BatchInstanceRequest makes Instances all that the connection publishes in the service.
type BatchInstanceRequest struct {
	Service
	Type      Text            `json:"type"`
	Instances Array[Instance] `json:"instances"`
}

// ServiceQueryRequest asks for a list once.
type ServiceQueryRequest struct {
	Service
	Cluster     Text `json:"cluster"`
	HealthyOnly Flag `json:"healthyOnly"`
}

// SubscribeRequest subscribes to a service or ends that.
type SubscribeRequest struct {
	Service
	Subscribe Flag `json:"subscribe"`
	Clusters  Text `json:"clusters"`
}

// ServiceListRequest asks for the names of a group's services, a page at a time.
type ServiceListRequest struct {
	Service
	PageNo   Number `json:"pageNo"`
	PageSize Number `json:"pageSize"`
}

// FuzzyWatchRequest watches which services there are.
type FuzzyWatchRequest struct {
	Namespace         Text        `json:"namespace"`
	GroupKeyPattern   Text        `json:"groupKeyPattern"`
	ReceivedGroupKeys Array[Text] `json:"receivedGroupKeys"`
	WatchType         Text        `json:"watchType"`
	Initializing      Flag        `json:"initializing"`
}

// Ack is what a client answers to a push. What it says of success is not read: Go tells
// false with a resultCode of 200.
type Ack struct {
	RequestID  Text   `json:"requestId"`
	ResultCode Number `json:"resultCode"`
}

// OK tells whether the client took the push. One that names no code did.
func (a Ack) OK() bool { return a.ResultCode.Or(CodeSuccess) == CodeSuccess }
