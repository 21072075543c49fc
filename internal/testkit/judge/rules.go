package judge

import (
	"fmt"
	"time"
)

// Rule is one thing that rollcall promises its clients. docs/faults.md states each, and docs/promises.md names them.
type Rule string

// The rules.
const (
	// Durable: an acknowledged write shows on its node at once, in linearizable reads, and on all nodes at the end.
	Durable Rule = "durable"
	// Harmless: a refused write changes nothing, and the error for bad input names the cause.
	Harmless Rule = "harmless"
	// Available: a node of a working majority takes every write, and an operator's command gets through.
	Available Rule = "available"
	// Stays: a live provider that reaches the majority leaves no list.
	Stays Rule = "stays"
	// Leaves: a dead or deregistered instance leaves every list in time.
	Leaves Rule = "leaves"
	// Drained: a drained instance leaves every list in time, and stays out.
	Drained Rule = "drained"
	// Awaited: once a wait for consumers has succeeded, all of them have the change. It succeeds in time.
	Awaited Rule = "awaited"
	// Forward: no list or configuration goes back.
	Forward Rule = "forward"
	// Current: changes reach a served client in time, and everybody has the last one once the faults have ended.
	Current Rule = "current"
	// Replicas: nodes that have applied the same entries hold the same state.
	Replicas Rule = "replicas"
	// OneCluster: all nodes that serve belong to one cluster, which has one leader in a term.
	OneCluster Rule = "one-cluster"
	// Reopens: a node starts from whatever files it left, and does not exit unless its disk fails.
	Reopens Rule = "reopens"
)

// Rules lists all rules.
var Rules = []Rule{Durable, Harmless, Available, Stays, Leaves, Drained, Awaited, Forward, Current, Replicas, OneCluster, Reopens}

// Violation is a broken rule.
type Violation struct {
	Rule Rule
	Text string
}

// Report is what the rules say of a run. The zero value is an empty report.
type Report struct {
	// Judged counts the observations that could have broken each rule. A run proves nothing of a rule without any.
	Judged map[Rule]int
	// Waived counts the observations to which a rule was not applied, because of a fault or an allowance.
	Waived map[Rule]int
	// LateReads has, for each read that lacked a configuration because its publish could not wait for a slow member, when that
	// fault began. Without a known fault, it has when the slow publish began.
	LateReads  []time.Time
	Violations []Violation
}

// Check counts an observation, and records a violation unless the rule held.
func (r *Report) Check(rule Rule, held bool, format string, args ...any) {
	if r.Count(rule, 1); !held {
		r.Violations = append(r.Violations, Violation{rule, fmt.Sprintf(format, args...)})
	}
}

// Add takes over another report.
func (r *Report) Add(other Report) {
	for rule, n := range other.Judged {
		r.Count(rule, n)
	}
	for rule, n := range other.Waived {
		r.Waive(rule, n)
	}
	r.LateReads = append(r.LateReads, other.LateReads...)
	r.Violations = append(r.Violations, other.Violations...)
}

// Count adds observations.
func (r *Report) Count(rule Rule, n int) {
	if r.Judged == nil {
		r.Judged = map[Rule]int{}
	}
	r.Judged[rule] += n
}

// Waive adds observations to which a rule was not applied.
func (r *Report) Waive(rule Rule, n int) {
	if r.Waived == nil {
		r.Waived = map[Rule]int{}
	}
	r.Waived[rule] += n
}
