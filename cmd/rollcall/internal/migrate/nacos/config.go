package nacos

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// ErrDecrypted says that the server's plug-in decrypts a configuration on every HTTP route. A copy would store
// the secret in clear, and clients could not decrypt it.
var ErrDecrypted = errors.New("the source hands it out decrypted: publish it to rollcall from a client that has the plug-in")

// configDetail is a formal or beta content in the responses of all editions.
type configDetail struct {
	DataID, Content, MD5, EncryptedDataKey               string
	Type, AppName, Desc, ConfigTags, Use, Effect, Schema string
	BetaIps, GrayRule                                    string // Nacos 1 and 2; Nacos 3
}

func (d *configDetail) content(gray config.Gray) plan.Content {
	return plan.Content{Gray: apiv1.ConfigGray(gray), Text: d.Content, MD5: config.MD5(d.Content), DataKey: d.EncryptedDataKey}
}

// Config reads a configuration with its attributes and gray contents. One that does not exist is empty.
// It also looks for the gray contents in known, which may have left the history. With ErrDecrypted the
// result has only Ciphertext.
func (c *Client) Config(ctx context.Context, k apiv1.ConfigKey, known ...string) (plan.Config, error) {
	d, err := c.formal(ctx, k)
	switch {
	case err != nil || d == nil:
		return plan.Config{}, err
	case config.Encrypted(k.DataID) && d.MD5 != "" && d.MD5 != config.MD5(d.Content):
		return plan.Config{Ciphertext: plan.ShortHash(d.MD5)}, ErrDecrypted
	}
	read := plan.Config{Contents: map[string]plan.Content{"": d.content(config.Gray{})}, Attributes: apiv1.ConfigAttributes{
		Type: cmp.Or(config.TypeOfWord(d.Type), config.TypeText), AppName: d.AppName, Description: d.Desc,
		Tags: d.ConfigTags, Use: d.Use, Effect: d.Effect, Schema: d.Schema,
	}}
	if c.edition != rnacos {
		err = c.addBeta(ctx, k, &read)
	}
	if err == nil && c.edition == nacos2 {
		err = c.addTagged(ctx, k, known, &read)
	}
	return read, err
}

// formal reads from the database; the route of clients reads a cache that lags.
func (c *Client) formal(ctx context.Context, k apiv1.ConfigKey) (d *configDetail, err error) {
	path := c.route("/cs/configs", "/admin/cs/config")
	if c.edition == rnacos {
		found, _, err := getPage[*configDetail](ctx, c, path, c.configParams(k, "search", "accurate"), 1, 1)
		if d = cmp.Or(found...); d != nil { // it does not return the type
			d.Type = cmp.Or(d.Type, config.TypeOfName(k.DataID))
		}
		return d, err
	}
	if err = c.get(ctx, path, c.configParams(k, "show", "all"), &d); isNotFound(err) {
		return nil, nil
	}
	if err == nil && d != nil && d.DataID == "" {
		return nil, &Error{path, http.StatusOK, "not a configuration"}
	}
	return d, err
}

// isNotFound knows Nacos' responses for an absent configuration or client: an empty body, its code 20004 and its
// text. A 404 of a proxy is none of them.
func isNotFound(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && (e.Status == http.StatusOK && e.Message == emptyBody ||
		strings.Contains(e.Message, `"code":20004`) || strings.HasPrefix(e.Message, "config data not exist"))
}

func (c *Client) addBeta(ctx context.Context, k apiv1.ConfigKey, to *plan.Config) error {
	var d *configDetail
	err := c.get(ctx, c.route("/cs/configs", "/admin/cs/config/beta"), c.configParams(k, "beta", "true"), &d)
	if isNotFound(err) || err == nil && d == nil {
		return nil
	} else if err != nil {
		return err
	}
	var rule struct{ Expr string }
	if json.Unmarshal([]byte(d.GrayRule), &rule) != nil {
		rule.Expr = d.GrayRule
	}
	to.Contents[config.BetaName] = d.content(config.Beta(cmp.Or(d.BetaIps, rule.Expr)))
	return nil
}

// addTagged adds the contents for tags. No route lists them, but the history of Nacos 2.5 has their names.
func (c *Client) addTagged(ctx context.Context, k apiv1.ConfigKey, known []string, to *plan.Config) error {
	entries, err := c.history(ctx, k)
	for _, name := range known {
		if strings.HasPrefix(name, config.Tag("").Name) && !config.Encrypted(k.DataID) {
			entries = append(entries, historyEntry{GrayName: name})
		}
	}
	seen := []string{"", config.BetaName}
	for _, e := range entries {
		if slices.Contains(seen, e.GrayName) {
			continue
		}
		seen = append(seen, e.GrayName)
		tag, tagged := strings.CutPrefix(e.GrayName, config.Tag("").Name)
		if e.deletes() {
			continue
		} else if !tagged || config.Encrypted(k.DataID) {
			to.UnreadGrays = append(to.UnreadGrays, e.GrayName)
			continue
		}
		text, err := c.read(ctx, "/v1/cs/configs", c.configParams(k, "tag", tag))
		if err == nil {
			to.Contents[e.GrayName] = (&configDetail{Content: string(text)}).content(config.Tag(tag))
		} else if errors.Is(err, errBeta) {
			to.UnreadGrays, to.InBeta = append(to.UnreadGrays, e.GrayName), true
		} else if !isNotFound(err) {
			return err
		}
	}
	return err
}

// Swap publishes text with the attributes of old, if the formal content is still that of old. Otherwise it
// returns an *Error. Servers that know no such condition on this route publish anyway.
func (c *Client) Swap(ctx context.Context, k apiv1.ConfigKey, old plan.Config, text string) error {
	if err := c.limiter.Wait(ctx); err != nil {
		return err
	}
	const absent = "0" // equals no checksum, and a new key is created whatever the condition
	a, path := old.Attributes, c.route("/cs/configs", "/admin/cs/config")
	body, err := c.send(ctx, http.MethodPost, path, c.configParams(k, "content", text, "casMd5", cmp.Or(old.Contents[""].MD5, absent),
		"type", a.Type, "appName", a.AppName, "desc", a.Description, "config_tags", a.Tags, "configTags", a.Tags,
		"use", a.Use, "effect", a.Effect, "schema", a.Schema))
	var envelope struct{ Data bool }
	if err == nil && string(body) != "true" && (json.Unmarshal(body, &envelope) != nil || !envelope.Data) {
		return &Error{path, http.StatusOK, string(body)}
	}
	return err
}

type historyEntry struct{ OpType, PublishType, GrayName string }

func (e historyEntry) deletes() bool { return strings.TrimSpace(e.OpType) == "D" }

// history lists the changes of a key, the newest first.
func (c *Client) history(ctx context.Context, k apiv1.ConfigKey) ([]historyEntry, error) {
	return getAll[historyEntry](ctx, c, c.route("/cs/history", "/admin/cs/history/list"), c.configParams(k, "search", "accurate"))
}

// WasDeleted reports whether the history ends with a deletion of the formal content. A server that has lost its
// database, or is not the one that a key came from, has no such entry.
func (c *Client) WasDeleted(ctx context.Context, k apiv1.ConfigKey) (bool, error) {
	entries, err := c.history(ctx, k)
	newest := slices.IndexFunc(entries, func(e historyEntry) bool { return e.GrayName == "" && e.PublishType != "gray" })
	return newest >= 0 && entries[newest].deletes(), err
}
