package configapi

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configzip"
)

var (
	typeZip = []string{"application/octet-stream"}

	errLargeExport = request.Illegal(fmt.Sprintf("an export may hold at most %d configurations, %d bytes of content and %d bytes when packed: "+
		"select fewer by group, dataId or ids", maxBatch, maxBatchBytes, maxArchive))
)

func export(format configzip.Format) handler {
	return func(c call) error {
		selected, err := c.exported()
		if err != nil {
			return err
		}
		size := 0
		for _, stored := range selected {
			size += len(stored.Formal.Content)
		}
		if len(selected) > maxBatch || size > maxBatchBytes {
			return errLargeExport
		}
		// In the order of their creation, as Nacos has them.
		slices.SortFunc(selected, func(a, b *config.Config) int { return cmp.Compare(a.Formal.ID, b.Formal.ID) })
		return c.Building(configzip.PackCost(len(selected)), func() error { return c.sendZip(format, envelope.Map(selected, untagged)) })
	}
}

// untagged leaves out the tags, as Nacos 2 does in an export and a clone.
func untagged(c *config.Config) configzip.Item {
	item := configzip.ItemOf(c)
	item.Tags = ""
	return item
}

// exported are the configurations that have the request's ids or, without any, that match its filters.
func (c call) exported() ([]*config.Config, error) {
	ids, badIDs := c.ids()
	q, badQuery := c.query(filters{namespace: c.names().namespace, group: c.names().group}, true)
	if err := cmp.Or(badIDs, badQuery); err != nil {
		return nil, err
	}
	s, err := c.state()
	if err != nil {
		return nil, err
	}
	var selected []*config.Config
	if len(ids) == 0 {
		selected = slices.Collect(s.Search(q))
	} else {
		known := s.ByID(ids)
		for _, id := range ids {
			switch stored, err := known.Get(id); {
			case err != nil:
				return nil, err
			case stored != nil:
				selected = append(selected, stored)
			}
		}
	}
	if len(selected) < max(1, len(ids)) {
		return selected, s.unconfirmed
	}
	return selected, nil
}

func (c call) sendZip(format configzip.Format, items []configzip.Item) error {
	packed, err := configzip.Pack(format, items, c.Start, c.Reserve)
	switch {
	case errors.Is(err, configzip.ErrDuplicate): // ids of several namespaces
		return request.Illegal(err.Error())
	case errors.Is(err, configzip.ErrTooLarge):
		return errLargeExport
	case err != nil:
		return err
	}
	h := c.Gin.Writer.Header()
	h.Set("Content-Disposition", "attachment;filename=nacos_config_export_"+c.Start.Format("20060102150405")+".zip")
	err = c.Write(http.StatusOK, typeZip, packed)
	if err != nil {
		h.Del("Content-Disposition")
	}
	return err
}

// importZip stores the zip in the parameter `file` in the namespace that another names.
func importZip(namespaceParam string) handler {
	return func(c call) error {
		file, found := c.Get("file")
		if !found {
			return c.refuseWith(noData, struct{}{})
		}
		t, err := c.target(namespaceParam)
		if err != nil {
			return err
		}
		if !t.exists {
			return c.refuse(noNamespace)
		}
		archive, err := configzip.Read(file, configzip.Limits{Items: maxBatch, Bytes: configzip.MaxUnpacked, Reserve: c.HoldMore, Within: c.Building,
			Admit: func(item *configzip.Item) error {
				key := config.NewKey(t.namespace, item.Group, item.DataID)
				if _, denied := c.configs().Writer().Target(config.Put, key); denied != nil {
					return cmp.Or(firstInvalid([]config.Op{{Action: config.Delete, Key: key}}), denied)
				}
				return nil
			}})
		switch {
		case errors.Is(err, configzip.ErrNotZip), err == nil && len(archive.Items) == 0:
			return c.refuse(noData)
		case errors.Is(err, configzip.ErrMetadata):
			return c.refuse(badMetadata)
		case errors.Is(err, configzip.ErrDamaged):
			return c.refuse(unreadable)
		case errors.Is(err, configzip.ErrTooLarge), errors.Is(err, configzip.ErrDuplicate):
			return request.Illegal("nothing was stored: " + err.Error())
		case err != nil:
			return err
		}
		return c.store(archive, t)
	}
}

func (c call) store(archive *configzip.Archive, t target) error {
	ops, writer := make([]config.Op, 0, len(archive.Items)), c.configs().Writer()
	var unsealed []config.Key
	for _, item := range archive.Items {
		if config.Encrypted(item.DataID) { // a zip has no data keys, and Nacos' own has the clear text
			unsealed = append(unsealed, config.NewKey(t.namespace, item.Group, item.DataID))
			continue
		}
		key, denied := writer.Target(config.Put, config.NewKey(t.namespace, item.Group, item.DataID))
		if ops = append(ops, item.Op(t.namespace, t.view.Present(key).Content(""))); denied != nil {
			return cmp.Or(firstInvalid(ops), denied)
		}
	}
	out, err := c.writeEach(ops, t.policy)
	if err != nil {
		return err
	}
	reasons := map[configzip.Reason]string{configzip.NotInMetadata: "未在元数据中找到: ", configzip.NoEntry: "未在文件中找到: "}
	if c.V3 {
		reasons = map[configzip.Reason]string{configzip.NotInMetadata: "Item not found in metadata: ", configzip.NoEntry: "Item not found in file: "}
	}
	outcome := tallyOf(out, unsealed)
	outcome.Ignored = len(archive.Ignored)
	outcome.IgnoredNames = envelope.Map(archive.Ignored, func(i configzip.Ignored) nameRow {
		return nameRow{reasons[i.Reason] + request.Shorten(i.Name)}
	})
	return c.respondResult("import success", outcome)
}
