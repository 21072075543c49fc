package rpc

import (
	"context"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

const (
	kindConfigQuery   = "ConfigQueryRequest"
	kindConfigPublish = "ConfigPublishRequest"
	kindConfigRemove  = "ConfigRemoveRequest"
	// codeAbsent and codeUnavailable are error codes in a response to a query. Elsewhere they mean
	// "starting" and "invalid".
	codeAbsent, codeUnavailable = 300, 400
)

// statusOf is httpStatus with the meanings that some responses about configurations have.
func statusOf(response string, m message) int {
	switch {
	case response == "ConfigQueryResponse" && m.ErrorCode == codeAbsent:
		return http.StatusNotFound
	case response == "ConfigQueryResponse" && m.ErrorCode == codeUnavailable:
		return http.StatusServiceUnavailable
	case response == "ConfigPublishResponse" && nacosapi.LostSwap(m.Message):
		return http.StatusConflict
	}
	return httpStatus(m.ErrorCode)
}

// atMostOnce reports whether a failure is naming.ErrOutcomeUnknown unless it is proven to have had no effect.
func (r request) atMostOnce() bool { return r.kind == kindConfigPublish || r.kind == kindConfigRemove }

// declines reports whether a failure proves that a write had no effect. Only rollcall keeps its
// ErrorResponse for that, apart from a panic; Nacos sends one for any exception.
func declines(rollcall bool, response string, m message) bool {
	switch {
	case statusOf(response, m) != http.StatusInternalServerError:
		return true
	case response == "ErrorResponse":
		return rollcall && m.Message != "internal error"
	}
	return rollcall && strings.HasPrefix(m.Message, "the configuration service ") // is off, or needs a feature level
}

// configCall sends an authenticated request about a configuration, or about several when the name is
// empty. After a server error it retires the connection, since another node may be able to serve.
func (c *Conn) configCall(ctx context.Context, name naming.ConfigName, r request) (message, error) {
	tenant := naming.Tenant(c.opts.Namespace)
	r.body["module"], r.body["tenant"], r.body["group"], r.body["dataId"] = "config", tenant, name.Group, name.DataID
	m, err := c.authorized(ctx, r, func() map[string]string { return c.opts.Credentials.ConfigSignature(tenant, name.Group) })
	if nacosapi.HasStatus(err, http.StatusServiceUnavailable) || nacosapi.HasStatus(err, http.StatusInternalServerError) {
		c.retire(err)
	}
	return m, err
}

// ReadConfig returns a configuration. One that does not exist is Absent and no error.
func (c *Conn) ReadConfig(ctx context.Context, name naming.ConfigName) (naming.Config, error) {
	m, err := c.configCall(ctx, name, request{op: nacosapi.OpConfigRead, kind: kindConfigQuery, body: object{}})
	if m.ErrorCode == codeAbsent && nacosapi.HasStatus(err, http.StatusNotFound) {
		return naming.Config{Name: name, Absent: true}, nil
	}
	return naming.Config{Name: name, Content: m.Content, Type: m.ContentType, MD5: m.MD5}, err
}

// WriteConfig publishes or deletes. A lost compare-and-swap has the status 409.
func (c *Conn) WriteConfig(ctx context.Context, w *naming.ConfigWrite) error {
	r := request{op: w.Op(), kind: kindConfigRemove, body: object{}}
	if !w.Absent {
		r.kind, r.body = kindConfigPublish, object{"content": w.Content, "casMd5": w.IfMD5, "additionMap": object{"type": w.Type}}
	}
	_, err := c.configCall(ctx, w.Name, r)
	return err
}

// ListenConfigs starts or stops listening to configurations, given with their checksums. It returns
// those that differ already; later changes signal ConfigChanged.
func (c *Conn) ListenConfigs(ctx context.Context, held map[naming.ConfigName]string, listen bool) ([]naming.ConfigName, error) {
	contexts := make([]object, 0, len(held))
	for name, md5 := range held {
		contexts = append(contexts, object{"tenant": naming.Tenant(c.opts.Namespace), "group": name.Group, "dataId": name.DataID, "md5": md5})
	}
	m, err := c.configCall(ctx, naming.ConfigName{}, request{
		op: nacosapi.OpConfigListen, kind: "ConfigBatchListenRequest", body: object{"listen": listen, "configListenContexts": contexts},
	})
	return m.ChangedConfigs, err
}

// ConfigChanged has a value when the server has pushed a change since the last was taken.
func (c *Conn) ConfigChanged() <-chan struct{} { return c.configChanged }
