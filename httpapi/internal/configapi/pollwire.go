package configapi

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// The separators of a long poll's lists.
const wordEnd, lineEnd = "\x02", "\x01"

// maxPollKeys bounds the lines of a long poll, as in Nacos.
const maxPollKeys = 10_000

var (
	errPollList = request.Illegal("invalid probeModify")
	errPollKeys = request.Illegal(fmt.Sprintf("a long poll may listen to at most %d configurations", maxPollKeys))
)

// parseWatches reads `dataId ^B group ^B md5 [^B tenant] ^A` for each key. Text after the last ^A is
// ignored. Some clients percent-encode the list once more than the form needs.
func parseWatches(list string) ([]configservice.Watch, error) {
	if request.JavaTrim(list) == "" {
		return nil, errPollList
	}
	list = request.Unescape(list, true)
	lines := strings.Count(list, lineEnd)
	if lines > maxPollKeys {
		return nil, errPollKeys
	}
	watches := make([]configservice.Watch, lines)
	for i := range watches {
		var line string
		line, list, _ = strings.Cut(list, lineEnd)
		if n := strings.Count(line, wordEnd); n != 2 && n != 3 {
			return nil, errPollList
		}
		w := &watches[i]
		w.DataID, line, _ = strings.Cut(line, wordEnd)
		w.Group, line, _ = strings.Cut(line, wordEnd)
		w.MD5, w.Tenant, _ = strings.Cut(line, wordEnd)
	}
	return watches, nil
}

// formatChanged is `dataId ^B group [^B tenant] ^A` for each name, percent-encoded.
func formatChanged(changed []configservice.Name) string {
	const escapedWordEnd, escapedLineEnd = "%02", "%01"
	var b strings.Builder
	size := 0
	for _, n := range changed {
		size += len(n.DataID) + len(n.Group) + len(n.Tenant) + 3*len(escapedWordEnd)
	}
	b.Grow(size)
	for _, n := range changed {
		b.WriteString(url.QueryEscape(n.DataID))
		b.WriteString(escapedWordEnd)
		b.WriteString(url.QueryEscape(n.Group))
		if n.Tenant != "" {
			b.WriteString(escapedWordEnd)
			b.WriteString(url.QueryEscape(n.Tenant))
		}
		b.WriteString(escapedLineEnd)
	}
	return b.String()
}

// formatChangedOld is `dataId:group;` for each name.
func formatChangedOld(changed []configservice.Name) string {
	var b strings.Builder
	for _, n := range changed {
		b.WriteString(n.DataID + ":" + n.Group + ";")
	}
	return b.String()
}
