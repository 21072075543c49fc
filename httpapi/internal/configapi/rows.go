package configapi

import (
	"math"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// rowBytes is about what a row takes in JSON beside its content.
const rowBytes = 300

// tenantOf is a key's namespace in v1 and v2, where the default one is empty.
func tenantOf(k config.Key) string {
	if k.Namespace == registry.DefaultNamespace {
		return ""
	}
	return k.Namespace
}

// item is a configuration in v1 and v2. What a route leaves out is null.
type item struct {
	ID               uint64  `json:"id,string"`
	DataID           string  `json:"dataId"`
	Group            string  `json:"group"`
	Content          *string `json:"content"`
	MD5              *string `json:"md5"`
	EncryptedDataKey *string `json:"encryptedDataKey"`
	Tenant           string  `json:"tenant"`
	AppName          string  `json:"appName"`
	Type             *string `json:"type"`
}

// itemOf has neither the content nor what belongs to it.
func itemOf(k config.Key, v *config.Version) item {
	return item{ID: v.ID, DataID: k.DataID, Group: k.Group, Tenant: tenantOf(k), AppName: v.AppName, Type: &v.Type}
}

func wholeItemOf(k config.Key, v *config.Version) item {
	row := itemOf(k, v)
	row.Content, row.MD5, row.EncryptedDataKey = &v.Content, &v.MD5, &v.EncryptedDataKey
	return row
}

// more are the other attributes in v1. As in Nacos, user and address are those of the last write.
type more struct {
	CreateTime int64   `json:"createTime"`
	ModifyTime int64   `json:"modifyTime"`
	CreateUser *string `json:"createUser"`
	CreateIP   string  `json:"createIp"`
	Desc       *string `json:"desc"`
	Use        *string `json:"use"`
	Effect     *string `json:"effect"`
	Schema     *string `json:"schema"`
	Tags       *string `json:"configTags"`
}

func moreOf(v *config.Version) more {
	return more{v.Created, v.Time, orNull(v.Author.User), v.Author.Addr, orNull(v.Desc), orNull(v.Use), orNull(v.Effect), orNull(v.Schema), orNull(v.Tags)}
}

// basic is a configuration in the lists of v3.
type basic struct {
	ID         uint64 `json:"id,string"`
	Namespace  string `json:"namespaceId"`
	Group      string `json:"groupName"`
	DataID     string `json:"dataId"`
	MD5        string `json:"md5"`
	Type       string `json:"type"`
	AppName    string `json:"appName"`
	CreateTime int64  `json:"createTime"`
	ModifyTime int64  `json:"modifyTime"`
}

func basicOf(k config.Key, v *config.Version) basic {
	return basic{v.ID, k.Namespace, k.Group, k.DataID, v.MD5, v.Type, v.AppName, v.Created, v.Time}
}

// detail is one configuration in v3.
type detail struct {
	basic
	Content          string  `json:"content"`
	Desc             *string `json:"desc"`
	EncryptedDataKey string  `json:"encryptedDataKey"`
	CreateUser       *string `json:"createUser"`
	CreateIP         string  `json:"createIp"`
	Tags             *string `json:"configTags"`
}

func detailOf(k config.Key, v *config.Version) detail {
	return detail{basicOf(k, v), v.Content, orNull(v.Desc), v.EncryptedDataKey, orNull(v.Author.User), v.Author.Addr, orNull(v.Tags)}
}

// grayRule is a rule as Nacos stores it.
type grayRule struct {
	Type     string `json:"type"`
	Version  string `json:"version"`
	Expr     string `json:"expr"`
	Priority int    `json:"priority"`
}

func grayRuleOf(g config.Gray) string {
	kinds := [...]string{config.ByAddress: "beta", config.ByTag: "tag", config.ByLabels: "label"}
	return jsonText(grayRule{kinds[g.Kind()], "1.0.0", g.Rule, math.MaxInt32 - int(g.Kind())})
}

// jsonText is for the JSON that Nacos nests in strings.
func jsonText(v any) string {
	b, _ := encode.AppendValue(nil, v) // texts and integers cannot fail
	return string(b)
}
