package configapi

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// entry is a change as Nacos' history has it. Its id, author and time are those of After.
type entry struct {
	key config.Key
	config.Change
}

// shown is the content of the entry: the new one for a creation, otherwise the one before.
func (e entry) shown() *config.Version { return cmp.Or(e.Before, e.After) }

// operation is I, U or D.
func (e entry) operation() string {
	switch {
	case e.Before == nil:
		return "I"
	case e.After.Deleted():
		return "D"
	}
	return "U"
}

// source is what all versions of the API say of a write.
type source struct {
	IP          string  `json:"srcIp"`
	User        *string `json:"srcUser"`
	Operation   string  `json:"opType"`
	PublishType string  `json:"publishType"`
}

// source pads the operation, as Nacos' database column does.
func (e entry) source() source {
	v := e.After
	s := source{v.Author.Addr, orNull(v.Author.User), fmt.Sprintf("%-10s", e.operation()), "formal"}
	if v.Gray.Name != "" {
		s.PublishType = "gray"
		if v.Deleted() { // Nacos has "" rather than null for nobody here
			s.User = &v.Author.User
		}
	}
	return s
}

// entryHead is what the entries of v1 and v2 have in common.
type entryHead struct {
	LastID  int    `json:"lastId"`
	DataID  string `json:"dataId"`
	Group   string `json:"group"`
	Tenant  string `json:"tenant"`
	AppName string `json:"appName"`
	source
	GrayName string `json:"grayName"`
	Created  string `json:"createdTime"`
	Modified string `json:"lastModifiedTime"`
}

func (e entry) head() entryHead {
	when := time.UnixMilli(e.After.Time).UTC().Format("2006-01-02T15:04:05.000+00:00")
	return entryHead{-1, e.key.DataID, e.key.Group, tenantOf(e.key), e.shown().AppName, e.source(), e.After.Gray.Name, when, when}
}

type entryRow struct {
	ID uint64 `json:"id,string"`
	entryHead
	MD5              *string `json:"md5"`
	Content          *string `json:"content"`
	ExtInfo          string  `json:"extInfo"`
	EncryptedDataKey *string `json:"encryptedDataKey"`
}

// row is the entry in a list of v1 or v2.
func (e entry) row() entryRow {
	return entryRow{ID: e.After.Revision, entryHead: e.head(), ExtInfo: extInfo(e.shown())}
}

type entryBasic struct {
	basic
	source
}

// basic is the entry in a list of v3.
func (e entry) basic() entryBasic {
	row := basicOf(e.key, e.shown())
	row.ID, row.CreateTime, row.ModifyTime = e.After.Revision, e.After.Time, e.After.Time
	return entryBasic{row, e.source()}
}

// withContent is a single entry.
func withContent(c call, e entry) any {
	v := e.shown()
	if c.V3 {
		return struct {
			entryBasic
			Content          string `json:"content"`
			EncryptedDataKey string `json:"encryptedDataKey"`
			GrayName         string `json:"grayName"`
			ExtInfo          string `json:"extInfo"`
			ChangeMessage    string `json:"changeMessage,omitempty"`
		}{e.basic(), v.Content, v.EncryptedDataKey, v.Gray.Name, extInfo(v), e.After.Reason}
	}
	row := e.row()
	row.MD5, row.Content, row.EncryptedDataKey = &v.MD5, &v.Content, &v.EncryptedDataKey
	return row
}

type entrySides struct {
	ID uint64 `json:"id"`
	entryHead
	OriginalMD5     string  `json:"originalMd5"`
	OriginalContent string  `json:"originalContent"`
	OriginalKey     string  `json:"originalEncryptedDataKey"`
	OriginalExtInfo string  `json:"originalExtInfo"`
	UpdatedMD5      *string `json:"updatedMd5"`
	UpdatedContent  *string `json:"updatedContent"`
	UpdatedKey      *string `json:"updatedEncryptedDataKey"`
	UpdatedExtInfo  *string `json:"updateExtInfo"`
}

// withBothSides is an entry with the contents before and after.
func withBothSides(_ call, e entry) any {
	row := entrySides{ID: e.After.Revision, entryHead: e.head()}
	row.Operation = e.operation()
	if v := e.Before; v != nil {
		row.OriginalMD5, row.OriginalContent, row.OriginalKey, row.OriginalExtInfo = v.MD5, v.Content, v.EncryptedDataKey, extInfo(v)
	}
	if v := e.After; !v.Deleted() {
		row.UpdatedMD5, row.UpdatedContent, row.UpdatedKey, row.UpdatedExtInfo = &v.MD5, &v.Content, &v.EncryptedDataKey, new(extInfo(v))
	}
	return row
}

// extInfo holds the attributes that Nacos' console sends back for a rollback.
func extInfo(v *config.Version) string {
	if v.Gray.Name != "" {
		return jsonText(struct {
			Name string `json:"gray_name"`
			User string `json:"src_user,omitempty"`
			Rule string `json:"gray_rule"`
		}{v.Gray.Name, v.Author.User, grayRuleOf(v.Gray)})
	}
	return jsonText(struct {
		Type   string `json:"type"`
		Tags   string `json:"config_tags,omitempty"`
		Effect string `json:"effect,omitempty"`
		User   string `json:"src_user,omitempty"`
		Desc   string `json:"c_desc,omitempty"`
		Use    string `json:"c_use,omitempty"`
		Schema string `json:"c_schema,omitempty"`
	}{v.Type, v.Tags, v.Effect, v.Author.User, v.Desc, v.Use, v.Schema})
}
