// Package render puts the events of the outbox into words: JSON for programs and plain text for chats. It
// is pure.
package render

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Source is the cluster that messages come from.
type Source struct {
	ClusterID string
	// ExternalURL is the address under which people open /ui/. Without it messages have no links.
	ExternalURL string
}

// Message is the body of one request, with an id that a repeat has too. A chat's has no id, and its body
// is plain text.
type Message struct{ ID, Body string }

type payload struct {
	Type      string `json:"type"`
	Timestamp string `json:"timestamp"`
	Cluster   string `json:"cluster"`
	Sequence  uint64 `json:"sequence,omitempty"`
	Data      data   `json:"data"`
}

type data struct {
	Namespace string    `json:"namespace,omitempty"`
	Group     string    `json:"group,omitempty"`
	DataID    string    `json:"dataId,omitempty"`
	Gray      string    `json:"gray,omitempty"`
	Revision  uint64    `json:"revision,omitempty"`
	Draft     uint64    `json:"draft,omitempty"`
	DraftedBy string    `json:"draftedBy,omitempty"`
	Service   string    `json:"service,omitempty"`
	Instance  *instance `json:"instance,omitempty"`
	Select    []string  `json:"select,omitempty"`
	From      string    `json:"from,omitempty"`
	To        string    `json:"to,omitempty"`
	Member    string    `json:"member,omitempty"`
	User      string    `json:"user,omitempty"`
	Address   string    `json:"address,omitempty"`
	Reason    string    `json:"reason,omitempty"`
	Cause     string    `json:"cause,omitempty"`
	Since     string    `json:"since,omitempty"`
	Until     string    `json:"until,omitempty"`
	Count     uint64    `json:"count,omitempty"`
	Total     uint64    `json:"total,omitempty"`
	Link      string    `json:"link,omitempty"`
}

type instance struct {
	Cluster string `json:"cluster"`
	IP      string `json:"ip"`
	Port    uint16 `json:"port"`
}

// Event is the JSON message of an event. Time and index keep its id apart from those of other clusters, and
// of a history that a restore or a recovery has cut off.
func (s Source) Event(e *outbox.Event) Message {
	d := data{
		Namespace: e.Namespace, Group: e.Group, Gray: e.Gray, Revision: e.Revision, User: e.User, Address: e.Addr,
		Reason: e.Reason, Cause: e.Cause, Since: timestamp(e.Since), Until: timestamp(e.Until), Link: s.link(e),
		Draft: e.Draft, DraftedBy: e.Drafter,
	}
	switch e.Kind {
	case outbox.ConfigChanged, outbox.ConfigDeleted, outbox.ConfigDrafted, outbox.ConfigDiscarded:
		d.DataID = e.Name
	case outbox.ServiceDown, outbox.ServiceUp, outbox.ServiceSwitched:
		d.Service, d.From, d.To = e.Name, e.From, e.To
	case outbox.InstanceDrained, outbox.InstanceUndrained:
		d.Service, d.Instance = e.Name, &instance{e.Instance.Cluster, e.Instance.IP, e.Instance.Port}
		if e.Selector != "" {
			d.Instance, d.Select = nil, strings.Split(e.Selector, ",")
		}
	case outbox.MemberLost, outbox.MemberBack:
		d.Member = e.Name
	}
	return s.message(fmt.Sprintf("evt_%d_%d_%d", e.Time, e.Index, e.Seq),
		payload{Type: e.Type(), Timestamp: timestamp(e.Time), Sequence: e.Seq, Data: d})
}

// SkippedType is the type of the message that Source.Skipped makes, and SkippedPrefix begins its id.
const SkippedType, SkippedPrefix = "webhook.skipped", "skip_"

// Skipped is the JSON message that announces the events which a webhook has lost since the last such message.
func (s Source) Skipped(h outbox.Hook) Message {
	return s.message(fmt.Sprintf("%s%d_%d_%d", SkippedPrefix, h.SkippedAt, h.Announced, h.Skipped),
		payload{Type: SkippedType, Timestamp: timestamp(h.SkippedAt), Data: data{Count: h.Skipped - h.Announced, Total: h.Skipped}})
}

// Test is the JSON message of a test.
func (s Source) Test(now time.Time) Message {
	return s.message(fmt.Sprintf("test_%d", now.UnixNano()), payload{Type: "webhook.test", Timestamp: timestamp(now.UnixMilli())})
}

func (s Source) message(id string, p payload) Message {
	p.Cluster = s.ClusterID
	body, _ := json.Marshal(p) // texts and integers always have an encoding
	return Message{ID: id, Body: string(body)}
}

// link is the console's page for an event.
func (s Source) link(e *outbox.Event) string {
	if e.Selector != "" {
		return s.page("overrides?" + url.Values{"namespace": {e.Namespace}}.Encode())
	}
	if e.Kind == outbox.ServiceSwitched && e.Name == "" {
		return s.page("namespaces")
	}
	query := url.Values{"namespace": {e.Namespace}, "group": {e.Group}}
	switch e.Kind {
	case outbox.ConfigChanged, outbox.ConfigDeleted:
		query.Set("dataId", e.Name)
		if e.Gray != "" && e.Kind == outbox.ConfigChanged {
			query.Set("gray", e.Gray)
		}
		return s.page("config?" + query.Encode())
	case outbox.ConfigDrafted:
		return s.page(fmt.Sprintf("configs?namespace=%s&draft=%d", url.QueryEscape(e.Namespace), e.Draft))
	case outbox.ConfigDiscarded: // its review is gone
		return s.page("configs?namespace=" + url.QueryEscape(e.Namespace))
	case outbox.MemberLost, outbox.MemberBack:
		return s.page("nodes")
	case outbox.BackupRestored:
		return s.page("")
	}
	query.Set("service", e.Name)
	return s.page("service?" + query.Encode())
}

func (s Source) page(path string) string {
	if s.ExternalURL == "" {
		return ""
	}
	return strings.TrimRight(s.ExternalURL, "/") + "/ui/" + path
}

func timestamp(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
