package configmsg

import (
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

type fields = map[string]any

// FuzzySync is one batch of the keys that match a pattern.
func FuzzySync(id, kind, pattern string, groupKeys []string, batch, batches int) *payload.Payload {
	contexts := make([]fields, len(groupKeys))
	for i, key := range groupKeys {
		contexts[i] = fields{"groupKey": key, "changedType": "ADD_CONFIG"}
	}
	return message.Answer(TypeFuzzySync, fields{
		"headers": fields{}, "module": "config", "requestId": id,
		"syncType": kind, "groupKeyPattern": pattern, "contexts": contexts, "currentBatch": batch, "totalBatch": batches,
	})
}

// FuzzyChange says that one key was created or deleted.
func FuzzyChange(id, groupKey string, exists bool) *payload.Payload {
	change := "DELETE_CONFIG"
	if exists {
		change = "CONFIG_CHANGED"
	}
	return message.Answer(TypeFuzzyChange, fields{
		"headers": fields{}, "module": "config", "requestId": id, "groupKey": groupKey, "changeType": change,
	})
}
