package fuzzy

import (
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// dialect is the messages of the watches of services, or of configurations.
type dialect interface {
	// noun is what is watched, in the plural.
	noun() string
	// batchSize is how many keys one message of the first list holds, as in Nacos.
	batchSize() int
	// sync lists keys that exist.
	sync(id, kind, pattern string, keys []item, batch, batches int) *payload.Payload
	change(id string, it item) *payload.Payload
}

type serviceDialect struct{}

func (serviceDialect) noun() string   { return "services" }
func (serviceDialect) batchSize() int { return 10 }

func (serviceDialect) sync(id, kind, pattern string, keys []item, batch, batches int) *payload.Payload {
	contexts := make([]message.FuzzyContext, len(keys))
	for i, it := range keys {
		contexts[i] = message.FuzzyContext{ServiceKey: it.key, ChangedType: message.AddService}
	}
	return message.FuzzySync(id, kind, pattern, contexts, batch, batches)
}

func (serviceDialect) change(id string, it item) *payload.Payload {
	kind := message.AddService
	if !it.there {
		kind = message.DeleteService
	}
	return message.FuzzyChange(id, message.FuzzyContext{ServiceKey: it.key, ChangedType: kind})
}

type configDialect struct{}

func (configDialect) noun() string   { return "configurations" }
func (configDialect) batchSize() int { return 20 }

func (configDialect) sync(id, kind, pattern string, keys []item, batch, batches int) *payload.Payload {
	groupKeys := make([]string, len(keys))
	for i, it := range keys {
		groupKeys[i] = it.key
	}
	return configmsg.FuzzySync(id, kind, pattern, groupKeys, batch, batches)
}

func (configDialect) change(id string, it item) *payload.Payload {
	return configmsg.FuzzyChange(id, it.key, it.there)
}
