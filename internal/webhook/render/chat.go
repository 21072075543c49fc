package render

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const (
	// MaxChatBytes bounds a chat's text. WeCom, which takes the least, takes 2,048 bytes.
	MaxChatBytes = 2000
	// maxListed is the number of events up to which a chat gets each in full.
	maxListed = 8
	// maxName and maxReason bound users' texts, in bytes.
	maxName   = 120
	maxReason = 300
)

// Chat is one text for a whole backlog: each event if they are few, and otherwise a summary.
func (s Source) Chat(b outbox.Backlog) Message {
	if len(b.Events) <= maxListed {
		lines := s.opening(b)
		for _, e := range b.Events {
			lines = append(lines, clock(e.Time)+" "+sentence(e))
			if link := s.link(e); link != "" {
				lines = append(lines, link)
			}
		}
		if text := strings.Join(lines, "\n"); len(text) <= MaxChatBytes {
			return Message{Body: text}
		}
	}
	return s.summary(b, summaryNameBytes)
}

// Counts is a summary without any text of users, for a chat that has refused the content of Chat.
func (s Source) Counts(b outbox.Backlog) Message { return s.summary(b, 0) }

// ChatTest is the text of a test.
func (s Source) ChatTest() Message { return Message{Body: s.title() + "\nThis is a test."} }

// title begins every text, so that "rollcall" can be a robot's keyword.
func (s Source) title() string {
	if u, err := url.Parse(s.ExternalURL); err == nil && u.Host != "" {
		return "rollcall at " + plain(u.Host, maxName)
	}
	return "rollcall cluster " + s.ClusterID[:min(8, len(s.ClusterID))]
}

func (s Source) opening(b outbox.Backlog) []string {
	lines := []string{s.title()}
	if n := b.Skipped - b.Announced; n > 0 {
		lines = append(lines, fmt.Sprintf("Earlier events skipped because too many were waiting: %d", n))
	}
	return lines
}

var predicates = [outbox.KindEnd]string{
	outbox.ConfigChanged:     "Configuration %s was changed",
	outbox.ConfigDeleted:     "Configuration %s was deleted",
	outbox.ConfigDrafted:     "The %s was proposed for approval",
	outbox.ConfigDiscarded:   "The %s was discarded",
	outbox.ServiceDown:       "Service %s has no healthy instance",
	outbox.ServiceUp:         "Service %s has a healthy instance again",
	outbox.InstanceDrained:   "Instance %s was drained",
	outbox.InstanceUndrained: "Instance %s is no longer drained",
	outbox.MemberLost:        "Member %s does not respond",
	outbox.MemberBack:        "Member %s is back",
	outbox.BackupRestored:    "%s was restored",
}

var standingPredicates = [outbox.KindEnd]string{
	outbox.InstanceDrained:   "The %s was set",
	outbox.InstanceUndrained: "The %s was ended",
}

func sentence(e *outbox.Event) string {
	predicate := predicates[e.Kind]
	if e.Selector != "" {
		predicate = standingPredicates[e.Kind]
	}
	name := subject(e)
	if e.Kind == outbox.ConfigDiscarded {
		name += " that " + plain(e.Drafter, maxName) + " proposed"
	}
	text := fmt.Sprintf(predicate, name)
	if e.Kind == outbox.ServiceSwitched {
		text = switchSentence(e)
	} else if e.To != "" {
		text += " of its own, and falls back to " + plain(e.To, maxName)
	}
	if who := cmp.Or(e.User, e.Addr); who != "" {
		text += " by " + plain(who, maxName)
	}
	if e.Revision != 0 {
		text += fmt.Sprintf(", revision %d", e.Revision)
	}
	if e.Since != 0 {
		text += " after " + (time.Duration(e.Time-e.Since) * time.Millisecond).Round(time.Second).String()
	}
	if e.Until != 0 {
		text += " until " + clock(e.Until)
	}
	if e.Cause != "" {
		text += " (" + strings.ReplaceAll(e.Cause, "_", " ") + ")"
	}
	if e.Reason != "" {
		text += `: "` + plain(e.Reason, maxReason) + `"`
	}
	return text
}

func switchSentence(e *outbox.Event) string {
	switch {
	case e.Name == "" && e.To == "":
		return "The " + subject(e) + " was removed"
	case e.Name == "":
		return "The " + subject(e) + " was set to " + plain(e.To, maxName)
	case e.To == "":
		return "Service " + subject(e) + " no longer falls back to " + plain(e.From, maxName)
	}
	return "Service " + subject(e) + " falls back to " + plain(e.To, maxName)
}

// Subject names what an event is about. It holds users' text as it is.
func Subject(e *outbox.Event) string {
	switch e.Kind {
	case outbox.BackupRestored:
		return ""
	case outbox.MemberLost, outbox.MemberBack:
		return e.Name
	}
	name := e.Namespace + "/" + e.Group + "/" + e.Name
	switch {
	case e.Kind == outbox.ConfigDrafted, e.Kind == outbox.ConfigDiscarded:
		name = fmt.Sprintf("draft %d of %s", e.Draft, strings.TrimRight(name, "/"))
	case e.Selector != "":
		name = "standing drain " + e.Selector + " of " + strings.TrimRight(name, "/")
	case e.Kind == outbox.ServiceSwitched && e.Name == "":
		name = "fallback of " + strings.TrimRight(name, "/")
	case e.Gray != "":
		name += " (gray " + e.Gray + ")"
	case e.Instance.IP != "":
		name = net.JoinHostPort(e.Instance.IP, strconv.Itoa(int(e.Instance.Port))) + " of " + name
	}
	return name
}

// subject is Subject for a chat.
func subject(e *outbox.Event) string { return cmp.Or(plain(Subject(e), 2*maxName), "A backup") }

// IsLink reports whether a line of a chat's text is a link to the console. Users' text never is.
func IsLink(line string) bool {
	return strings.HasPrefix(line, "https://") || strings.HasPrefix(line, "http://")
}

func clock(ms int64) string { return time.UnixMilli(ms).UTC().Format("Jan 2 15:04:05 UTC") }

// inert replaces what starts a mention, a tag or a link in any of the chats by a look-alike.
var inert = strings.NewReplacer("@", "＠", "<", "‹", ">", "›", "](", "] (", "://", "：//")

// plain makes a user's text one line of at most limit bytes that no chat interprets.
func plain(text string, limit int) string {
	text = inert.Replace(strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return ' '
		}
		return r
	}, text))
	if len(text) <= limit {
		return text
	}
	end := limit - len("…")
	for !utf8.RuneStart(text[end]) {
		end--
	}
	return text[:end] + "…"
}
