package nacos

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// configPageSizes are the page sizes of successive passes over a search. They differ so that a pass does not
// lose the same items at the same page boundaries as the one before. 0 is the whole list.
var configPageSizes = []int{100, 0, 37, 11}

// Stamps has, for each configuration, a text that changes when its formal content does.
type Stamps map[apiv1.ConfigKey]string

// listedConfig is an item of the lists of all editions.
type listedConfig struct {
	Tenant, Group, GroupName, DataID string
	Content, MD5, Type, AppName      string
	LastModified, ModifyTime         int64
}

func (l listedConfig) key(namespace string) apiv1.ConfigKey {
	if namespace == anyNamespace {
		namespace = l.Tenant // as stored: "" is the default
	}
	return apiv1.ConfigKey{Namespace: namespace, Group: cmp.Or(l.Group, l.GroupName), DataID: l.DataID}
}

func (l listedConfig) stamp() string { return plan.ShortHash(fmt.Sprint(l)) }

const anyNamespace = "*"

// tenant is the id under which the server stores the configurations of a namespace.
func (c *Client) tenant(namespace string) string {
	if namespace == registry.DefaultNamespace && c.edition != nacos3 {
		return ""
	}
	return namespace
}

// configParams selects a key. Empty parts are sent, because Nacos requires them.
func (c *Client) configParams(k apiv1.ConfigKey, pairs ...string) url.Values {
	params := url.Values{"tenant": {c.tenant(k.Namespace)}, "group": {k.Group}, "dataId": {k.DataID}}
	if c.edition == nacos3 {
		params = url.Values{"namespaceId": {k.Namespace}, "groupName": {k.Group}, "dataId": {k.DataID}}
	}
	return with(params, pairs...)
}

func (c *Client) searchConfigs(ctx context.Context, namespace string, number, size int) ([]listedConfig, int, error) {
	mode := "accurate"
	if namespace == anyNamespace {
		mode = "blur"
	}
	params := c.configParams(apiv1.ConfigKey{Namespace: namespace}, "search", mode)
	return getPage[listedConfig](ctx, c, c.route("/cs/configs", "/admin/cs/config/list"), params, number, size)
}

// CountConfigs returns the number of configurations in each namespace of scope. An empty scope means all
// namespaces, with those in more. Nacos 1 and 2 also reveal those that have configurations and no record.
func (c *Client) CountConfigs(ctx context.Context, scope []string, more ...string) (map[string]int, error) {
	ids, err := c.namespaceIDs(ctx, scope, more)
	if err != nil {
		return nil, err
	}
	counts, sum := map[string]int{}, 0
	for _, id := range ids {
		_, counts[id], err = c.searchConfigs(ctx, id, 1, 1)
		// An id that is valid only for services is refused, and has no configurations.
		if err != nil && !(hasStatus(err, http.StatusBadRequest) && config.ValidateNamespace(id) != nil) {
			return nil, err
		}
		sum += counts[id]
	}
	if len(scope) > 0 || c.edition > nacos2 {
		return counts, nil
	}
	return counts, c.countUndeclared(ctx, counts, sum)
}

// countUndeclared adds the other namespaces to counts, if a search of all finds more than their sum.
func (c *Client) countUndeclared(ctx context.Context, counts map[string]int, sum int) error {
	if _, total, err := c.searchConfigs(ctx, anyNamespace, 1, 1); hasStatus(err, http.StatusBadRequest) {
		return nil
	} else if err != nil || total <= sum {
		return err
	}
	all, err := c.pageConfigs(ctx, anyNamespace)
	known := maps.Clone(counts)
	for _, k := range slices.SortedFunc(maps.Keys(all), plan.CompareConfigs) {
		if k.Namespace == registry.DefaultNamespace {
			return fmt.Errorf("the source has %s under the id %s, apart from its default namespace, and rollcall makes the two one: "+
				"move such keys to the default namespace there, or leave them out with --namespace", k, k.Namespace)
		}
		if _, counted := known[k.Namespace]; !counted && k.Namespace != "" {
			counts[k.Namespace]++
		}
	}
	return err
}

// Configs lists the configurations of the namespaces that CountConfigs selects. It fails unless it finds as
// many distinct keys as the server counts.
func (c *Client) Configs(ctx context.Context, scope []string, more ...string) (Stamps, error) {
	if err := c.connectOnce(ctx); err != nil {
		return nil, err
	}
	counts, err := c.CountConfigs(ctx, scope, more...)
	if err != nil {
		return nil, err
	}
	all := Stamps{}
	for _, id := range slices.Sorted(maps.Keys(counts)) {
		if counts[id] == 0 {
			continue
		}
		found, err := c.indexConfigs(ctx, id)
		if len(found) != counts[id] && (err == nil || IsRefusal(err)) {
			found, err = c.pageConfigs(ctx, id)
		}
		if err != nil {
			return nil, err
		}
		maps.Copy(all, found)
	}
	return all, nil
}

// indexConfigs reads the list without contents and pages that newer releases have.
func (c *Client) indexConfigs(ctx context.Context, namespace string) (Stamps, error) {
	var items []listedConfig
	err := c.get(ctx, c.route("/cs/history/configs", "/admin/cs/history/configs"), c.configParams(apiv1.ConfigKey{Namespace: namespace}), &items)
	found := Stamps{}
	for _, item := range items {
		if item.LastModified != 0 || item.ModifyTime != 0 { // without a time the stamp would never change
			found[item.key(namespace)] = item.stamp()
		}
	}
	return found, err
}

// pageConfigs reads a search. Nacos does not sort it, so its pages repeat and skip items. Passes add up
// while the total stays the same.
func (c *Client) pageConfigs(ctx context.Context, namespace string) (Stamps, error) {
	found, total := Stamps{}, 0
	for _, size := range configPageSizes {
		size = cmp.Or(size, total)
		for number, received := 1, 0; number == 1 || received < total; number++ {
			items, count, err := c.searchConfigs(ctx, namespace, number, size)
			if IsRefusal(err) && size > configPageSizes[0] { // the response may be too large
				break
			} else if err != nil {
				return nil, err
			}
			if count != total {
				found, total = Stamps{}, count
			}
			for _, item := range items {
				found[item.key(namespace)] = item.stamp()
			}
			if len(found) >= total {
				return found, nil
			}
			if received += len(items); len(items) == 0 {
				break
			}
		}
	}
	return nil, fmt.Errorf("the source counts %d configurations in namespace %s, but %d passes over its pages gave only %d distinct keys: "+
		"try again while nobody publishes", total, namespace, len(configPageSizes), len(found))
}
