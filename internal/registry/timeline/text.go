package timeline

import (
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

var causePhrases = [CauseEnd]string{
	ByBeat:           " on a heartbeat",
	BySilence:        " because its heartbeats stopped",
	ByProbe:          " according to its probes",
	ByConnection:     " because the connection ended",
	ByNodeLost:       " because the node that had the connection was lost",
	ByExpiry:         " at its time limit",
	ByDeregistration: " on deregistration",
}

// standingPhrases word the override events of a whole service.
var standingPhrases = map[Kind]string{OverrideSet: "standing drain set", OverrideCleared: "standing drain ended"}

// Summary says what happened, without subject and time: "evicted after 30.2s without a beat",
// "edited by alice from 10.0.0.9 (curl/8.5): weight 1 -> 5". The wording may change.
func (e *Event) Summary() string {
	if e.detailHasReason() {
		return e.whatHappened()
	}
	return e.whatHappened() + around("; reason: ", e.Reason, "")
}

// detailHasReason reports whether the Detail ends with the Reason, as it does for an override that was set.
func (e *Event) detailHasReason() bool {
	return e.Kind == OverrideSet && strings.HasSuffix(e.Detail, " ("+e.Reason+")")
}

func (e *Event) whatHappened() string {
	text := strings.ReplaceAll(e.Kind.String(), "-", " ")
	if ofService := e.Service.Grouped != "" && e.IP == ""; ofService && standingPhrases[e.Kind] != "" {
		return standingPhrases[e.Kind] + causePhrases[e.Cause] + By(e.Origin) + ": " + e.Detail
	}
	if e.IsSwitch() {
		return e.switchText() + around(", on a request", By(e.Origin), "")
	}
	if drained, others, reason := overrideParts(e.Detail); e.Kind == OverrideSet && drained {
		return "drain set" + By(e.Origin) + around(", with ", others, "") + around(": ", reason, "")
	}
	switch {
	case e.SilentMs > 0:
		silent := time.Duration(e.SilentMs) * time.Millisecond
		text += " after " + silent.Round(100*time.Millisecond).String() + " without a heartbeat"
	case e.Kind == CleanedUp:
		text += " because it stayed empty"
	default:
		text += causePhrases[e.Cause]
	}
	if e.Cause != ByConnection && e.Cause != ByNodeLost {
		text += By(e.Origin)
	}
	if e.Kind == OverrideCleared {
		return text + around(": ", ended(e.Detail), "")
	}
	return text + around(": ", e.Detail, "")
}

// switchText words a switch for users. Its Detail is stored, and so cannot be reworded.
func (e *Event) switchText() string {
	from, to := e.Sources()
	if to == "" {
		return "no longer falls back to " + from
	}
	return "falls back to " + to + around(insteadOf, from, "")
}

// ended words the OverrideDetail of an override that is gone. As stored, "enabled false" would read as the new state.
func ended(detail string) string {
	drained, others, reason := overrideParts(detail)
	text := around("no longer sets ", others, "")
	if drained {
		text = "no longer drained" + around(", and ", text, "")
	}
	return text + around(" (", reason, ")")
}

// overrideParts takes an OverrideDetail apart. others lists what it sets besides a drain.
func overrideParts(detail string) (drained bool, others, reason string) {
	list, reason, _ := strings.Cut(detail, " (")
	var fields []string
	for field := range strings.SplitSeq(list, ", ") {
		if field == "enabled false" {
			drained = true
		} else {
			fields = append(fields, field)
		}
	}
	return drained, strings.Join(fields, ", "), strings.TrimSuffix(reason, ")")
}

// By words an origin to follow a verb: " by alice from 10.0.0.9 (curl/8.5)". Of nil it is empty.
func By(o *registry.Origin) string {
	if o == nil {
		return ""
	}
	return around(" by ", o.User, "") + around(" from ", o.Addr, "") + around(" (", o.Agent, ")")
}

func around(before, text, after string) string {
	if text == "" {
		return ""
	}
	return before + text + after
}

// The functions below make Event.Detail, which is replicated: their wording is part of the format.

// SpecDetail names the fields in which two specs of one instance differ.
func SpecDetail(before, after *registry.Spec) string {
	parts := make([]string, 0, 5)
	if before.Weight != after.Weight {
		parts = append(parts, "weight "+number(before.Weight)+" -> "+number(after.Weight))
	}
	if before.Enabled != after.Enabled {
		parts = append(parts, "enabled "+strconv.FormatBool(before.Enabled)+" -> "+strconv.FormatBool(after.Enabled))
	}
	if before.Healthy != after.Healthy {
		parts = append(parts, "healthy "+strconv.FormatBool(before.Healthy)+" -> "+strconv.FormatBool(after.Healthy))
	}
	if before.App != after.App {
		parts = append(parts, "app")
	}
	if !before.Metadata.Equal(after.Metadata) {
		parts = append(parts, "metadata")
	}
	return strings.Join(parts, ", ")
}

// ServiceDetail names the settings in which two specs of one service differ.
func ServiceDetail(before, after *registry.ServiceSpec) string {
	var parts []string
	if before.ProtectThreshold != after.ProtectThreshold {
		parts = append(parts, "threshold "+number(before.ProtectThreshold)+" -> "+number(after.ProtectThreshold))
	}
	if before.Selector != after.Selector {
		parts = append(parts, "selector")
	}
	if !before.Metadata.Equal(after.Metadata) {
		parts = append(parts, "metadata")
	}
	return strings.Join(parts, ", ")
}

const borrows, insteadOf, borrowsNoLonger = "borrows from ", " instead of ", "no longer borrows from "

// SwitchDetail names the sources of a service before and after a switch; "" stands for its own instances.
func SwitchDetail(from, to string) string {
	if to == "" {
		return borrowsNoLonger + from
	}
	return borrows + to + around(insteadOf, from, "")
}

// IsSwitch reports whether a fallback has switched the list of a service.
func (e *Event) IsSwitch() bool {
	return e.Kind == ServiceEdited && (strings.HasPrefix(e.Detail, borrows) || strings.HasPrefix(e.Detail, borrowsNoLonger))
}

// Sources is the inverse of SwitchDetail, for an event that IsSwitch.
func (e *Event) Sources() (from, to string) {
	if from, ended := strings.CutPrefix(e.Detail, borrowsNoLonger); ended {
		return from, ""
	}
	to, from, _ = strings.Cut(strings.TrimPrefix(e.Detail, borrows), insteadOf)
	return from, to
}

// OverrideDetail names what an override sets, and why.
func OverrideDetail(o *registry.Override) string {
	var parts []string
	if o.Weight != nil {
		parts = append(parts, "weight "+number(*o.Weight))
	}
	if o.Enabled != nil {
		parts = append(parts, "enabled "+strconv.FormatBool(*o.Enabled))
	}
	if len(o.Metadata) > 0 {
		parts = append(parts, "metadata")
	}
	return strings.Join(parts, ", ") + around(" (", o.Reason, ")")
}

func number(f float64) string { return strconv.FormatFloat(f, 'g', -1, 64) }
