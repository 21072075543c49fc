package form

import (
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/httpapi/oncelog"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Warnings log that a timeout in an instance's metadata was no number. They are safe
// for concurrent use.
type Warnings struct {
	log  hclog.Logger
	once *oncelog.Log
}

// NewWarnings are warnings that once keeps from repeating themselves.
func NewWarnings(log hclog.Logger, once *oncelog.Log) *Warnings {
	return &Warnings{log: log, once: once}
}

// Warn says once per instance and key that a timeout was no number and counts
// as its default, since Nacos accepts it without a word.
func (w *Warnings) Warn(key registry.ServiceKey, spec registry.Spec, bad []string) {
	for _, name := range bad {
		instance := spec.Address.In(key).String()
		if w.once.First(instance+" "+name, time.Now()) {
			value, _ := spec.Metadata.Get(name)
			w.log.Warn("timeout is no number of milliseconds, using the default",
				"instance", instance, "key", name, "value", request.Shorten(value))
		}
	}
}
