package plan

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Dubbo publishes three kinds of configuration by itself:
//
//	mapping/INTERFACE                        the applications that provide an interface
//	REVISION/APPLICATION                     the services of an application, with metadata-type=remote
//	GROUP/INTERFACE:VERSION:GROUP:SIDE:APP   a service definition, with a process id and a start time
//
// Consumers need the first two to find providers. Only consoles read the third.
var (
	dubboNames      = regexp.MustCompile(`^\s*([\w.-]+\s*(,\s*|$))*$`)
	dubboRevision   = regexp.MustCompile(`^[0-9a-f]{32}$`)
	dubboDefinition = regexp.MustCompile(`^[^:]+:([^:]*:){0,2}(provider|consumer):[^:]+$`)
	dubboSide       = regexp.MustCompile(`"side"\s*:\s*"(provider|consumer)"`)
	javaClass       = regexp.MustCompile(`^([\w$]+\.)+[A-Z][\w$]*$`)
)

func isMapping(k apiv1.ConfigKey) bool {
	return k.Group == "mapping" && javaClass.MatchString(k.DataID)
}

func isRevision(k apiv1.ConfigKey, text string) bool {
	var info struct{ App, Revision string }
	return dubboRevision.MatchString(k.Group) && json.Unmarshal([]byte(text), &info) == nil && info.App == k.DataID && info.Revision == k.Group
}

// DubboMetadata reports whether Dubbo publishes this content anew at each start, so that losing it does no harm.
func DubboMetadata(k apiv1.ConfigKey, text string) bool {
	fits := text == "" || strings.HasPrefix(text, "{") && (k.Group == "dubbo" || dubboSide.MatchString(text))
	return fits && dubboDefinition.MatchString(k.DataID) || isRevision(k, text)
}

// MayShare reports whether Share can apply to a key, whatever its contents.
func MayShare(k apiv1.ConfigKey) bool { return isMapping(k) || dubboRevision.MatchString(k.Group) }

// Shared is a content that Dubbo's consumers need on both sides.
type Shared struct {
	Text string
	// NacosLacks and RollcallLacks name the applications that Text adds to a side.
	NacosLacks, RollcallLacks []string
}

// Share merges the contents of a key, of which an absent one is "". It is false for contents that
// Dubbo has not written: people may use the same group.
func Share(k apiv1.ConfigKey, nacos, rollcall string) (Shared, bool) {
	if nacos == "" && isRevision(k, rollcall) {
		return Shared{Text: rollcall, NacosLacks: []string{k.DataID}}, true
	}
	if !isMapping(k) || !dubboNames.MatchString(nacos) || !dubboNames.MatchString(rollcall) {
		return Shared{}, false
	}
	theirs, ours := namesExcept(nacos, nil), namesExcept(rollcall, nil)
	s := Shared{Text: nacos, NacosLacks: namesExcept(rollcall, theirs), RollcallLacks: namesExcept(nacos, ours)}
	if len(s.NacosLacks) > 0 {
		s.Text = strings.Join(append(theirs, s.NacosLacks...), ",")
	}
	return s, true
}

func namesExcept(list string, except []string) (names []string) {
	for name := range strings.FieldsSeq(strings.ReplaceAll(list, ",", " ")) {
		if !slices.Contains(except, name) && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
