package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// summaryNameBytes is the room for names in a summary, which its lines share.
const summaryNameBytes = 1100

// headings are the lines of a summary, the most urgent first.
var headings = []struct {
	kind outbox.Kind
	text string
}{
	{outbox.MemberLost, "Members that do not respond"},
	{outbox.ServiceDown, "Services without a healthy instance"},
	{outbox.ServiceSwitched, "Switches by fallbacks"},
	{outbox.BackupRestored, "Backups restored"},
	{outbox.MemberBack, "Members that are back"},
	{outbox.ServiceUp, "Services with a healthy instance again"},
	{outbox.InstanceDrained, "Instances drained"},
	{outbox.InstanceUndrained, "Instances no longer drained"},
	{outbox.ConfigChanged, "Configurations changed"},
	{outbox.ConfigDeleted, "Configurations deleted"},
	{outbox.ConfigDrafted, "Drafts proposed for approval"},
	{outbox.ConfigDiscarded, "Drafts discarded"},
}

// summary counts what the events are about, and names as much as fits into room bytes.
func (s Source) summary(b outbox.Backlog, room int) Message {
	lines := s.opening(b)
	if n := len(b.Events); n > 0 {
		lines = append(lines, fmt.Sprintf("Events from %s to %s: %d", clock(b.Events[0].Time), clock(b.Events[n-1].Time), n))
	}
	latest := latestByKind(b.Events)
	for _, h := range headings {
		events := latest[h.kind]
		if len(events) == 0 {
			continue
		}
		line := fmt.Sprintf("%s: %d", h.text, len(events))
		if room > 0 && h.kind != outbox.BackupRestored {
			line += " (" + names(events, room/len(latest)) + ")"
		}
		lines = append(lines, line)
	}
	text := strings.Join(lines, "\n")
	if link := s.page(""); link != "" && room > 0 && len(text)+len(link) < MaxChatBytes {
		text += "\n" + link
	}
	return Message{Body: text}
}

// latestByKind keeps the last event about each thing, so that a service which went down and came back
// does not count as down.
func latestByKind(events []*outbox.Event) map[outbox.Kind][]*outbox.Event {
	type thing struct {
		family, namespace, group, name, gray, selector string
		instance                                       registry.Address
	}
	seen, latest := map[thing]bool{}, map[outbox.Kind][]*outbox.Event{}
	for _, e := range slices.Backward(events) {
		family, _, _ := strings.Cut(e.Kind.String(), ".")
		if e.Kind == outbox.ServiceSwitched { // it must not hide the outage that caused it
			family = "fallback"
		}
		if e.Kind == outbox.ConfigDrafted || e.Kind == outbox.ConfigDiscarded { // each draft is a thing of its own, and hides no change
			family = fmt.Sprint("draft ", e.Draft)
		}
		if t := (thing{family, e.Namespace, e.Group, e.Name, e.Gray, e.Selector, e.Instance}); !seen[t] || e.Kind == outbox.BackupRestored {
			seen[t], latest[e.Kind] = true, append(latest[e.Kind], e)
		}
	}
	return latest
}

// names lists the subjects of events, which are the newest first, from the oldest on in about room bytes.
func names(events []*outbox.Event, room int) string {
	list := ""
	for i, e := range slices.Backward(events) {
		switch name := plain(subject(e), room); {
		case list == "":
			list = name
		case len(list)+len(name) > room:
			return fmt.Sprintf("%s and %d more", list, i+1)
		default:
			list += ", " + name
		}
	}
	return list
}
