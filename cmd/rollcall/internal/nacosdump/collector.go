package nacosdump

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// duplicates is what a statement does with a row whose key exists.
type duplicates uint8

const (
	refuse duplicates = iota
	ignore
	replace
)

// slot is the place of one content: a key and the name of a gray content.
type slot struct {
	key  config.Key
	gray string
}

// candidate is the row for a slot.
type candidate struct {
	op    config.Op
	line  int
	table *table
	// tenant is as the row spells it.
	tenant   string
	mismatch bool
	// problem, unless empty, is why the slot gets no operation.
	problem string
	// gone says that a later statement removes the row.
	gone bool
}

func (c *candidate) equals(other *candidate) bool {
	return c.op.Content == other.op.Content && c.op.EncryptedDataKey == other.op.EncryptedDataKey && c.op.Gray == other.op.Gray
}

func (c *candidate) sameRow(other *candidate) bool {
	return c.table == other.table && c.tenant == other.tenant
}

func (c *candidate) skipped(at slot) Skipped {
	return Skipped{Key: at.key, Gray: at.gray, Line: c.line, Reason: c.problem}
}

// collector makes a Dump of rows.
type collector struct {
	wanted      func(config.Key) bool
	limits      Limits
	rows, bytes int
	// defined tells an empty config_info from one that was left out of the dump.
	defined bool
	// filled are the tables that have had a row.
	filled map[*table]bool
	// The contents that DROP, ROLLBACK and ON DUPLICATE KEY UPDATE would affect if they came next.
	ofTable               map[*table][]*candidate
	uncommitted, repeated []*candidate
	// uncommittedOthers says that ROLLBACK would affect tags or namespaces too.
	uncommittedOthers bool

	slots      map[slot]*candidate
	tags       map[config.Key][]string
	namespaces map[string]registry.Namespace
	skipped    []Skipped
}

func newCollector(wanted func(config.Key) bool, limits Limits) *collector {
	return &collector{wanted: wanted, limits: limits, filled: map[*table]bool{}, ofTable: map[*table][]*candidate{},
		slots: map[slot]*candidate{}, tags: map[config.Key][]string{}, namespaces: map[string]registry.Namespace{}}
}

// hold counts a row, and the bytes that are kept of it.
func (c *collector) hold(line int, texts ...string) error {
	c.rows++
	for _, text := range texts {
		c.bytes += len(text)
	}
	switch {
	case c.rows > c.limits.Rows:
		return fmt.Errorf("%w: at line %d it has more than %d rows of configurations, tags and namespaces", ErrTooLarge, line, c.limits.Rows)
	case c.bytes > c.limits.Bytes:
		return fmt.Errorf("%w: at line %d its configurations have more than %d MiB; import one namespace at a time", ErrTooLarge, line, c.limits.Bytes>>20)
	}
	return nil
}

func (c *collector) skip(s Skipped) error {
	c.skipped = append(c.skipped, s)
	return c.hold(s.Line, s.Key.Namespace, s.Key.Group, s.Key.DataID)
}

func notLiteral(t *table, column string) string {
	return fmt.Sprintf("%s.%s is an expression, and nothing is executed: write its value, or %s", t.name, column, loadAndDump)
}

func (c *collector) add(t *table, r row, onDuplicate duplicates) error {
	c.filled[t] = true
	if column := r.expressionIn(keyColumns); column != "" {
		return c.skip(Skipped{Line: r.line, Reason: notLiteral(t, column)})
	}
	k, column := r.key(), r.expressionIn(otherColumns, attributeColumns)
	switch {
	case t != tenantTable && t != searchTagTable:
		return c.addContent(t, r, column, onDuplicate)
	case column != "":
		return c.skip(Skipped{Line: r.line, Reason: notLiteral(t, column)})
	}
	if c.uncommittedOthers = true; t == searchTagTable {
		c.tags[k] = append(c.tags[k], r.text("tag_name"))
		return c.hold(r.line, k.Namespace, k.Group, k.DataID, r.text("tag_name"))
	}
	n := registry.Namespace{ID: k.Namespace, Name: r.text("tenant_name"), Description: r.text("tenant_desc")}
	c.namespaces[n.ID] = n
	return c.hold(r.line, n.ID, n.Name, n.Description)
}

// addContent takes a formal or gray content. expression is a column that has one, or empty.
func (c *collector) addContent(t *table, r row, expression string, onDuplicate duplicates) error {
	gray, known := r.gray(t)
	next := &candidate{op: config.Op{Action: config.Put, Key: r.key(), Gray: gray, Keep: config.AllFields}, line: r.line, table: t, tenant: r.text("tenant_id")}
	op := &next.op
	switch {
	case expression != "":
		next.problem = notLiteral(t, expression)
	case !known:
		next.problem = "rollcall has no such gray rule: it goes by addresses, by a tag, or by labels that must all match"
	case c.wanted(op.Key):
		op.Content, next.mismatch = r.content()
		if op.EncryptedDataKey = r.text("encrypted_data_key"); t == formalTable {
			r.describe(op)
		}
	}
	at := slot{op.Key, gray.Name}
	if t != formalTable && gray.Name == "" { // a row without a usable name must not stand for the formal content
		at.gray = "?"
	}
	first := c.slots[at]
	if first != nil && first.gone {
		if !first.equals(next) {
			c.skipped = append(c.skipped, first.skipped(at))
		}
		first = nil
	}
	chosen := choose(first, next, onDuplicate)
	if c.slots[at] = chosen; chosen == next {
		c.ofTable[t], c.uncommitted = append(c.ofTable[t], next), append(c.uncommitted, next)
	}
	if first != nil && first.sameRow(next) {
		c.repeated = append(c.repeated, chosen)
	}
	c.bytes += op.Size()
	return c.hold(r.line)
}

// choose decides between two rows for one slot. Nacos 3 keeps the default namespace under both of its ids,
// and Nacos 2.5 a gray content in two tables. Where such rows differ, nothing tells which one was served.
func choose(first, next *candidate, onDuplicate duplicates) *candidate {
	if first == nil {
		return next
	}
	sameRow := first.sameRow(next)
	switch {
	case sameRow && onDuplicate == replace:
		return next
	case sameRow && onDuplicate == ignore, first.problem != "":
		return first
	case next.problem != "":
		return next
	case first.equals(next):
		if next.tenant != "" && !sameRow { // the id that Nacos 3 uses
			return next
		}
	case first.tenant != next.tenant:
		first.problem = fmt.Sprintf("it differs from the row at line %d, and the namespaces '' and public are one here: "+
			"remove a row; Nacos 1 and 2 serve the one with '', Nacos 3 the other", next.line)
	default:
		first.problem = fmt.Sprintf("the row at line %d has the same name and differs: remove one of them", next.line)
	}
	return first
}

func (c *collector) finish() *Dump {
	d := &Dump{Ops: make([]config.Op, 0, len(c.slots)), Skipped: c.skipped}
	for _, at := range slices.SortedFunc(maps.Keys(c.slots), func(a, b slot) int { return cmp.Or(a.key.Compare(b.key), strings.Compare(a.gray, b.gray)) }) {
		one := c.slots[at]
		if one.problem != "" {
			d.Skipped = append(d.Skipped, one.skipped(at))
			continue
		}
		if tags := c.tags[at.key]; len(tags) > 0 && at.gray == "" {
			one.op.Tags, one.op.Keep = joinDistinct(tags), one.op.Keep&^config.FieldTags
		}
		if d.Ops = append(d.Ops, one.op); one.mismatch {
			d.Mismatches = append(d.Mismatches, one.line)
		}
	}
	slices.Sort(d.Mismatches)
	for _, id := range slices.Sorted(maps.Keys(c.namespaces)) {
		d.Namespaces = append(d.Namespaces, c.namespaces[id])
	}
	return d
}

func joinDistinct(tags []string) string {
	seen := map[string]bool{"": true}
	return strings.Join(slices.DeleteFunc(tags, func(tag string) bool {
		defer func() { seen[tag] = true }()
		return seen[tag]
	}), ",")
}
