package apiv1

import "time"

// NamespaceSpec is what an operator sets on a namespace.
type NamespaceSpec struct {
	Name        string `json:"name,omitempty" doc:"Display name; the id by default."`
	Description string `json:"description,omitempty"`
}

// Namespace is a namespace with the totals of the services and configurations that the caller may read.
type Namespace struct {
	ID string `json:"id"`
	NamespaceSpec
	Manual   bool `json:"manual" doc:"An operator created it, so it stays when empty."`
	Services int  `json:"services"`
	Configs  int  `json:"configs"`
	Counts

	Fallbacks []Fallback `json:"fallbacks,omitempty" doc:"That of the namespace, then those of its groups."`
	Mirror    *Mirror    `json:"mirror,omitempty" doc:"Present if a link writes its services. Its problem is only for those who may read the whole namespace."`
	Tag       uint64     `json:"tag,omitempty" doc:"For If-Match. Absent, which means 0, unless an operator created it."`
}

// Counts are numbers of instances. Healthy and Unhealthy add up to Instances.
type Counts struct {
	Instances int `json:"instances"`
	Healthy   int `json:"healthy"`
	Unhealthy int `json:"unhealthy"`
	Disabled  int `json:"disabled" doc:"Disabled by the client or by an override, whatever their health."`
}

// ServiceKey names a service. Its fields are also the query parameters that select one.
type ServiceKey struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Service   string `json:"service"`
}

// ServiceSpec is what an operator sets on a service.
type ServiceSpec struct {
	ProtectThreshold float64           `json:"protectThreshold" required:"false" minimum:"0" maximum:"1"`
	Metadata         map[string]string `json:"metadata,omitempty"`
	Selector         string            `json:"selector,omitempty" doc:"Expression of a Nacos label selector."`
}

// Service is a service with its settings and totals.
type Service struct {
	ServiceKey
	ServiceSpec
	Counts
	Manual    bool             `json:"manual" doc:"An operator created or edited it, so it stays when empty."`
	Clusters  []ServiceCluster `json:"clusters"`
	ChangedAt time.Time        `json:"changedAt,omitzero"`
	Revision  uint64           `json:"revision" doc:"For If-Match. It also changes when an instance does."`
	Writable  bool             `json:"writable" doc:"The caller may change it and its instances."`
	Detail    *ServiceDetail   `json:"detail,omitempty" doc:"Only in a list with detail=true."`

	Unavailable  bool      `json:"unavailable,omitempty" doc:"It has instances, but each is unhealthy, disabled or of weight 0."`
	MinInstances *int      `json:"minInstances,omitempty" doc:"Absent if it is not set; see /service/minimum."`
	Borrowed     *Borrowed `json:"borrowed,omitempty" doc:"Present while its consumers get the instances of a fallback. The counts are those of its own."`
	Tag          uint64    `json:"tag,omitempty" doc:"For If-Match. It changes only with the threshold, the metadata and the selector."`
	MinimumTag   uint64    `json:"minimumTag,omitempty" doc:"For If-Match on /service/minimum."`
}

// ServiceMinimum is how many instances a service needs.
type ServiceMinimum struct {
	MinInstances int `json:"minInstances" minimum:"0" maximum:"20000" doc:"With fewer available instances the service is a problem. 0 says that it may be empty."`
}

// ServiceCluster is a cluster of instances inside a service.
type ServiceCluster struct {
	Name string `json:"name"`
	ClusterSpec
	Tag uint64 `json:"tag,omitempty" doc:"For If-Match. It ignores the checker's headers and password."`
}

// ClusterSpec is what an operator sets on a cluster of a service.
type ClusterSpec struct {
	Checker  Checker           `json:"checker"`
	Metadata map[string]string `json:"metadata,omitempty"`
}

// Checker says how the leader probes persistent instances.
type Checker struct {
	Type         string  `json:"type" enum:"TCP,HTTP,MYSQL,NONE"`
	Port         uint16  `json:"port,omitempty" maximum:"65535" doc:"Port to probe; the instance's own by default."`
	Path         string  `json:"path,omitempty" doc:"HTTP."`
	Headers      *string `json:"headers,omitempty" doc:"HTTP, as a:1|b:2. Never returned; kept when absent."`
	ExpectedCode int     `json:"expectedCode,omitempty" minimum:"0" maximum:"999" doc:"HTTP; 200 by default."`
	User         string  `json:"user,omitempty" doc:"MYSQL."`
	Password     *string `json:"password,omitempty" doc:"MYSQL. Never returned; kept when absent."`
	Command      string  `json:"command,omitempty" doc:"MYSQL."`
}

// Client is a gRPC connection to any node of the cluster.
type Client struct {
	ID            string    `json:"id"`
	Node          string    `json:"node"`
	Address       string    `json:"address" doc:"Remote address of the connection."`
	IP            string    `json:"ip,omitempty" doc:"The address that the client reports."`
	App           string    `json:"app,omitempty"`
	Agent         string    `json:"agent,omitempty"`
	TLS           bool      `json:"tls"`
	ConnectedAt   time.Time `json:"connectedAt"`
	LastActive    time.Time `json:"lastActive"`
	Instances     int       `json:"instances" doc:"Number of instances that it publishes."`
	Subscriptions int       `json:"subscriptions"`

	Application string `json:"application,omitempty" doc:"As /applications names it."`
}

// TargetGroup is one entry of a Prometheus http_sd answer.
type TargetGroup struct {
	Targets []string          `json:"targets"`
	Labels  map[string]string `json:"labels"`
}
