package nacosdump

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// This file reports the SQL that would leave other rows than those that were read.

// loadAndDump is the way around any SQL that is not executed.
const loadAndDump = "load the file into a database and dump that"

func (p *parser) atWrite() bool { return p.is("INSERT", "REPLACE", "UPDATE", "DELETE") }

// pass moves on within a statement that is not read. It reports a write to a table that matters in there, which
// is in a procedure, or follows a line without a delimiter.
func (p *parser) pass() error {
	if !p.atWrite() {
		p.next()
		return nil
	}
	line, verb := p.at, strings.ToUpper(string(p.token))
	for p.next(); p.take("LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "QUICK", "IGNORE", "INTO", "FROM"); {
	}
	if p.atWrite() {
		return nil
	}
	t, _, err := p.table()
	if t == nil || err != nil {
		return err
	}
	return p.into.skip(Skipped{Line: line, Reason: fmt.Sprintf("%s on %s is within another statement, and is not executed: "+
		"remove what is before it, or end that with %q", verb, t.name, p.delimiter)})
}

// change reports a statement that changes rows or adds some, unless it only empties a table that has none yet.
func (p *parser) change(line int) error {
	verb := strings.ToUpper(string(p.token))
	for p.next(); !p.ended() && !p.is("SET", "WHERE", "INSERT"); {
		if !p.isName() {
			p.next()
			continue
		}
		t, _, err := p.table()
		if err != nil {
			return err
		}
		empties := verb == "TRUNCATE" || verb == "DELETE" && p.ended()
		if t != nil && (!empties || p.into.hasRows(t)) {
			return p.into.skip(Skipped{Line: line, Reason: verb + " on " + t.name + " is not executed: make that change afterwards"})
		}
	}
	return nil
}

// drop discards the rows of the tables that DROP removes.
func (p *parser) drop(line int) error {
	database := p.take("DATABASE", "SCHEMA")
	if !database && !p.take("TABLE", "TABLES") {
		return nil
	}
	for p.take("IF", "EXISTS") {
	}
	if database {
		if p.isSource(p.name()) {
			for _, t := range p.tables {
				p.into.drop(t, line)
			}
		}
		return nil
	}
	for more := true; more; more = p.take(",") {
		t, in, err := p.table()
		if err != nil {
			return err
		}
		if t != nil && p.isSource(in) {
			p.into.drop(t, line)
		}
	}
	return nil
}

// isSource reports whether the rows may have come from a database.
func (p *parser) isSource(database string) bool {
	return database == "" || p.source == "" || database == p.source
}

func (c *collector) hasRows(t *table) bool { return c.filled[t] }

func (c *collector) create(t *table) { c.defined = c.defined || t == formalTable }

func (c *collector) endInsert(updateLine int) error {
	if updateLine > 0 {
		withhold(c.repeated, fmt.Sprintf("ON DUPLICATE KEY UPDATE at line %d would change it, and is not executed: %s", updateLine, loadAndDump))
	}
	c.repeated = nil
	return nil
}

func (c *collector) drop(t *table, line int) {
	discard(c.ofTable[t], fmt.Sprintf("DROP at line %d removes this row: remove that statement to import it", line))
	delete(c.ofTable, t)
	delete(c.filled, t)
	switch t {
	case searchTagTable:
		c.tags = map[config.Key][]string{}
	case tenantTable:
		c.namespaces = map[string]registry.Namespace{}
	}
}

func (c *collector) commit() { c.uncommitted, c.uncommittedOthers = nil, false }

// rollback discards the contents since the last BEGIN or COMMIT, also if it goes back only to a savepoint.
func (c *collector) rollback(line int) error {
	defer c.commit()
	discard(c.uncommitted, fmt.Sprintf("ROLLBACK at line %d may undo this row: remove that statement to import it", line))
	if !c.uncommittedOthers {
		return nil
	}
	return c.skip(Skipped{Line: line, Reason: "ROLLBACK is not executed for the tags and namespaces before it: make that change afterwards"})
}

// discard withholds rows that have left their table, so that later ones may take their slots.
func discard(rows []*candidate, reason string) {
	withhold(rows, reason)
	for _, row := range rows {
		row.gone = true
	}
}

// withhold keeps rows from giving operations.
func withhold(rows []*candidate, reason string) {
	for _, row := range rows {
		row.problem = cmp.Or(row.problem, reason)
	}
}
