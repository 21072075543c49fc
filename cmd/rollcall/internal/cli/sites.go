package cli

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// FallbackCommand is the CommandLine that gives a namespace, or a group in it, some sources or none.
func (s *Session) FallbackCommand(namespace, group string, sources []string) string {
	args := []string{"namespaces", "set", namespace}
	if group != "" {
		args = append(args, "-g", group)
	}
	return s.CommandLine(append(args, "--fallback", cmp.Or(strings.Join(sources, ","), "none"))...)
}

// KeepAdvice says when a stale mirror is emptied, and how to prevent that. It is "" for any other, and for one that is kept.
func (s *Session) KeepAdvice(m apiv1.Mirror) string {
	if m.State != apiv1.MirrorStale || !m.KeptUntil.IsZero() {
		return ""
	}
	left := time.Duration(max(m.TTLMs-m.AgeMs, 0)) * time.Millisecond
	return fmt.Sprintf("mirror %s is emptied in %s; if its providers still run, keep it: %s",
		m.Namespace, left.Truncate(time.Second), s.CommandLine("namespaces", "set", m.Namespace, "--keep-for", "4h"))
}
