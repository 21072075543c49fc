package nacosapi

import (
	"context"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"maps"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Authorized calls send with the current token, which is empty without an account. When the
// server denies the token of a login, Authorized logs in again and calls send once more.
func (a *API) Authorized(ctx context.Context, send func(token string) error) error {
	token, err := a.login.token(ctx)
	if err != nil {
		return err
	}
	if err = send(token); !Denied(err) || a.opts.Username == "" {
		return err
	}
	a.login.drop(ctx, token)
	if token, err = a.login.token(ctx); err != nil {
		return err
	}
	return send(token)
}

// Signature returns the fields that prove the access key, or an empty map without a key. service is
// "group@@name", or empty for a request about no service. Nacos prescribes the format and HMAC-SHA1.
func (a *API) Signature(service string) map[string]string {
	if a.opts.AccessKey == "" {
		return map[string]string{}
	}
	data := strconv.FormatInt(time.Now().UnixMilli(), 10)
	if service != "" {
		data += "@@" + service
	}
	return map[string]string{"ak": a.opts.AccessKey, "data": data, "signature": a.sign(data)}
}

// ConfigSignature is Signature for a request about configurations, as headers. A listen has no group
// and signs the time alone.
func (a *API) ConfigSignature(tenant, group string) map[string]string {
	if a.opts.AccessKey == "" {
		return map[string]string{}
	}
	now := strconv.FormatInt(time.Now().UnixMilli(), 10)
	data := now
	if group != "" {
		data = strings.TrimPrefix(tenant+"+"+group+"+"+now, "+")
	}
	return map[string]string{"Spas-AccessKey": a.opts.AccessKey, "Timestamp": now, "Spas-Signature": a.sign(data)}
}

func (a *API) sign(data string) string {
	mac := hmac.New(sha1.New, []byte(a.opts.SecretKey))
	mac.Write([]byte(data))
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// signed encodes a query together with a signature.
func signed(query url.Values, signature map[string]string) string {
	all := url.Values{}
	maps.Copy(all, query)
	for field, value := range signature {
		all.Set(field, value)
	}
	return all.Encode()
}
