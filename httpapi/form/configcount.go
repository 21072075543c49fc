package form

import "github.com/rollcall-io/rollcall/httpapi/request"

// ConfigCounter may be implemented by a reader of namespaces.
type ConfigCounter interface {
	// ConfigCount is the number of configurations in a namespace that the caller may read.
	ConfigCount(r *request.Context, namespace string) int
}

// ConfigCount is what a reader of namespaces counts, 0 unless it is a ConfigCounter.
func ConfigCount(r *request.Context, reader any, namespace string) int {
	if counter, ok := reader.(ConfigCounter); ok {
		return counter.ConfigCount(r, namespace)
	}
	return 0
}
