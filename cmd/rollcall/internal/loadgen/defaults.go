package loadgen

import "strings"

const (
	// grpcFleet is the default size of a gRPC load, where each instance takes a socket.
	grpcFleet = 1000
	// comparedFleet is the default limit of registrations in one turn of a comparison.
	comparedFleet = 60_000
)

// SetDefaults sets the sizes whose default depends on the load, unless their flag was given.
func (o *Options) SetDefaults(given func(flag string) bool) {
	if strings.HasPrefix(o.Op, OpGRPC) && !given("instances") {
		o.Instances = grpcFleet
	}
	if o.Op == OpCompare && !given("instances") {
		o.Instances = comparedFleet
	}
	if o.Op == OpCompare && !given("apps") {
		o.Apps = 0
	}
}
