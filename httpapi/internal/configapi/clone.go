package configapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
)

var (
	errCloneList  = request.Illegal("the body must be an application/json list of objects, each with the id of a configuration")
	errCloneBytes = request.Illegal(fmt.Sprintf("a clone may copy at most %d bytes", maxBatchBytes))
)

// copyOrder is one element of a clone's list. An empty name stands for that of the source.
type copyOrder struct {
	id            uint64
	group, dataID string
}

// The memory of a list while it is parsed, per byte, and of one order until it is written.
const cloneListCopies, perOrder = 5, 1500

// parseCloneList takes the members of v1 and the console as well as those of the admin API, and an id
// as a number or a string.
func parseCloneList(body string) (orders []copyOrder, err error) {
	if !json.Valid([]byte(body)) {
		return nil, errCloneList
	}
	d := json.NewDecoder(strings.NewReader(body))
	if start, _ := d.Token(); start != json.Delim('[') {
		return nil, errCloneList
	}
	for d.More() {
		var o *struct {
			CfgID, ConfigID                              json.Number
			Group, DataID, TargetGroupName, TargetDataID string
		}
		switch {
		case d.Decode(&o) != nil:
			return nil, errCloneList
		case o == nil:
			continue
		case len(orders) == maxBatch:
			return nil, errBatch
		}
		id, err := parseID("id", string(cmp.Or(o.CfgID, o.ConfigID)))
		if err != nil {
			return nil, errCloneList
		}
		orders = append(orders, copyOrder{id, strings.TrimSpace(cmp.Or(o.Group, o.TargetGroupName)), strings.TrimSpace(cmp.Or(o.DataID, o.TargetDataID))})
	}
	return orders, nil
}

// clone copies configurations into the namespace that a parameter names.
func clone(namespaceParam string) handler {
	return func(c call) error {
		if _, found := c.Get(namespaceParam); !found {
			return envelope.Unbound(namespaceParam)
		}
		body, err := c.ReadBodyUpTo(maxForm)
		if err != nil {
			return err
		}
		if err := c.HoldMore(int64(cloneListCopies*len(body) + perOrder*min(strings.Count(body, "{"), maxBatch))); err != nil {
			return err
		}
		orders, err := parseCloneList(body)
		if err != nil {
			return err
		}
		if len(orders) == 0 {
			return c.refuse(nothingSelected)
		}
		return c.clone(orders, namespaceParam)
	}
}

func (c call) clone(orders []copyOrder, namespaceParam string) error {
	t, err := c.target(namespaceParam)
	if err != nil {
		return err
	}
	if !t.exists {
		return c.refuse(noNamespace)
	}
	ops, unsealed, err := c.copies(orders, t)
	if err != nil {
		return err
	}
	if len(ops)+len(unsealed) == 0 {
		return c.refuse(noData)
	}
	out, err := c.writeEach(ops, t.policy)
	if err != nil {
		return err
	}
	return c.respondResult("Clone Completed Successfully", tallyOf(out, unsealed))
}

// copies carry what an export and an import would, and the encryptedDataKey. Unknown ids are passed over.
// unsealed are the encrypted names that would get a clear text.
func (c call) copies(orders []copyOrder, t target) (ops []config.Op, unsealed []config.Key, err error) {
	sources := t.view.ByID(envelope.Map(orders, func(o copyOrder) uint64 { return o.id }))
	bytes := 0
	for _, o := range orders {
		source, err := sources.Get(o.id)
		if err != nil {
			return nil, nil, err
		}
		if source == nil {
			continue
		}
		item := untagged(source)
		item.Group, item.DataID = cmp.Or(o.group, item.Group), cmp.Or(o.dataID, item.DataID)
		if config.Encrypted(item.DataID) && !config.Encrypted(source.Key.DataID) {
			unsealed = append(unsealed, config.NewKey(t.namespace, item.Group, item.DataID))
			continue
		}
		if item.AppName == "" {
			item.Omitted = config.FieldAppName
		}
		if bytes += len(item.Content); bytes > maxBatchBytes {
			return nil, nil, errCloneBytes
		}
		ops = append(ops, item.Op(t.namespace, source.Formal))
	}
	return ops, unsealed, nil
}
