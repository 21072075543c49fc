package nacosdump

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The longest name and delimiter, and the most columns of a table that matters.
const maxName, maxDelimiter, maxColumns = 256, 16, 64

var errDialect = fmt.Errorf("%w: it is not in MySQL's dialect, and other databases write strings differently; export zips from Nacos instead", ErrSyntax)

// sink takes the rows of the tables that matter, and the statements that affect them.
type sink interface {
	add(t *table, r row, onDuplicate duplicates) error
	// endInsert follows the rows of one statement. updateLine is that of its ON DUPLICATE KEY UPDATE, or 0.
	endInsert(updateLine int) error
	skip(Skipped) error
	hasRows(*table) bool
	create(*table)
	drop(t *table, line int)
	commit()
	rollback(line int) error
}

// parser finds the rows of the tables that matter, and passes over all other statements.
type parser struct {
	*scanner
	tables map[string]*table
	into   sink
	// layouts are the columns from CREATE TABLE.
	layouts map[string][]string
	// database is that of USE, source the one that the rows come from.
	database, source string
	sawTable, locked bool
	// whole says that the statement was an INSERT whose rows are complete.
	whole bool
}

func (p *parser) statements() error {
	for p.next(); p.kind != endOfFile; {
		if p.is("DELIMITER") {
			at, delimiter := p.at, p.restOfLine()
			if len(delimiter) == 0 || len(delimiter) > maxDelimiter {
				return syntaxError(at, "DELIMITER needs 1 to %d characters", maxDelimiter)
			}
			p.delimiter = string(delimiter)
			p.next()
			continue
		}
		if p.is("USE") {
			if err := p.use(); err != nil {
				return err
			}
			continue
		}
		start := p.at
		p.whole = false
		err := p.statement()
		for err == nil && !p.ended() {
			err = p.pass()
		}
		if p.kind == endOfFile && (!p.whole || p.unfinished) {
			return cmp.Or(p.cutErr, fmt.Errorf("%w: the statement at line %d does not end with %q", ErrTruncated, start, p.delimiter))
		} else if err != nil {
			return err
		}
		p.next()
	}
	switch {
	case p.cutErr != nil:
		return p.cutErr
	case p.locked:
		return fmt.Errorf("%w: it ends before UNLOCK TABLES", ErrTruncated)
	case p.unfinished:
		return fmt.Errorf("%w: it lacks mysqldump's last line; if you shortened it yourself, add the line `-- Dump completed`", ErrTruncated)
	}
	return nil
}

// statement reads as much of a statement as matters.
func (p *parser) statement() error {
	switch line := p.at; {
	case p.take("INSERT"):
		return p.insert(line, refuse)
	case p.take("REPLACE"):
		return p.insert(line, replace)
	case p.take("CREATE"):
		return p.create()
	case p.is("UPDATE", "DELETE", "TRUNCATE", "LOAD"):
		return p.change(line)
	case p.take("SET"):
		return p.set()
	case p.take("DROP"):
		return p.drop(line)
	case p.is("BEGIN", "START", "COMMIT"):
		p.into.commit()
	case p.is("ROLLBACK"):
		return p.into.rollback(line)
	case p.is("LOCK", "UNLOCK"):
		p.locked = p.is("LOCK")
	}
	return nil
}

// use reads USE, which needs no delimiter: it also ends with its line.
func (p *parser) use() (err error) {
	line := p.at
	if p.next(); p.at == line {
		p.database = p.name()
	}
	for err == nil && !p.ended() && p.at == line {
		err = p.pass()
	}
	return err
}

// name reads a name in lower case. It is empty if none comes next.
func (p *parser) name() string {
	if p.kind != word && p.kind != quotedName && p.kind != doubleQuoted {
		return ""
	}
	defer p.next()
	return strings.ToLower(string(p.token[:min(len(p.token), maxName)]))
}

// table reads a name that may have a database before it. The table is nil unless it matters.
func (p *parser) table() (t *table, database string, err error) {
	foreign := p.kind == doubleQuoted && !p.sawVersioned // mysqldump's ANSI mode has both
	database, name := p.database, p.name()
	if p.take(".") {
		database, name = name, p.name()
	}
	if t = p.tables[name]; t != nil && (foreign || database == "public") {
		return nil, "", errDialect
	}
	p.sawTable = p.sawTable || t != nil
	return t, database, nil
}

func (p *parser) set() error {
	mode := false
	for !p.ended() {
		switch {
		case p.is("standard_conforming_strings"):
			return errDialect
		case p.is("sql_mode"):
			mode = true
		case mode && p.isString():
			p.plainBackslash = bytes.Contains(bytes.ToUpper(p.token), []byte("NO_BACKSLASH_ESCAPES"))
		case mode && p.is("old_sql_mode", "DEFAULT"):
			p.plainBackslash = false
		}
		if err := p.pass(); err != nil {
			return err
		}
	}
	return nil
}

func (p *parser) create() error {
	if p.versioned && p.delimiter != ";" { // mysqldump writes a trigger so, after the rows, so that it changes none
		for !p.ended() {
			p.next()
		}
		return nil
	}
	for p.take("OR", "REPLACE") {
	}
	if !p.take("TABLE") {
		return nil
	}
	for p.take("IF", "NOT", "EXISTS") {
	}
	t, _, err := p.table()
	if t == nil || !p.take("(") {
		return err
	}
	var columns []string
	for more := true; more && len(columns) <= maxColumns; more = p.take(",") {
		if !p.is("PRIMARY", "UNIQUE", "KEY", "INDEX", "CONSTRAINT", "FULLTEXT", "SPATIAL", "FOREIGN", "CHECK") {
			columns = append(columns, p.name())
		}
		p.skipElement()
	}
	p.layouts[t.name] = columns
	p.into.create(t)
	return nil
}

func (p *parser) insert(line int, onDuplicate duplicates) error {
	for p.is("LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "IGNORE", "INTO") {
		if p.is("IGNORE") {
			onDuplicate = ignore
		}
		p.next()
	}
	t, database, err := p.table()
	if t == nil {
		return err
	}
	if p.source = cmp.Or(p.source, database); database != "" && database != p.source {
		return syntaxError(line, "it has Nacos' tables in two databases, %q and %q: dump one of them", p.source, database)
	}
	columns := p.layouts[t.name]
	if p.take("(") {
		columns = nil
		for more := true; more && len(columns) <= maxColumns; more = p.take(",") {
			columns = append(columns, p.name())
		}
		p.take(")")
	}
	if !p.take("VALUES", "VALUE") {
		return p.into.skip(Skipped{Line: line, Reason: "an INSERT into " + t.name + " without VALUES is not executed: load the file into MySQL and dump that"})
	}
	for more := true; more; more = p.take(",") {
		r, err := p.row(t, columns)
		if err != nil {
			return err
		}
		if err := p.into.add(t, r, onDuplicate); err != nil {
			return err
		}
	}
	if !p.ended() && !p.is("ON", "AS") {
		return syntaxError(p.at, "a row of %s must be followed by a comma or %q", t.name, p.delimiter)
	}
	if p.whole = true; !p.ended() {
		return p.into.endInsert(p.at)
	}
	return p.into.endInsert(0)
}

// row reads one row. columns is nil if the dump has not named them.
func (p *parser) row(t *table, columns []string) (row, error) {
	r := row{line: p.at, columns: columns}
	if p.take("ROW"); !p.take("(") {
		return r, syntaxError(r.line, "a row of %s must begin with a bracket", t.name)
	}
	for more := true; more; more = p.take(",") {
		if len(r.values) == maxColumns {
			return r, syntaxError(r.line, "a row of %s has more than %d values", t.name, maxColumns)
		}
		r.values = append(r.values, p.value())
	}
	if !p.take(")") {
		return r, syntaxError(r.line, "a row of %s has no closing bracket", t.name)
	}
	if columns == nil {
		if r.columns = t.usualColumns(r.values); r.columns == nil {
			return r, syntaxError(r.line, "a row of %s with %d values is not in Nacos' order of columns: dump it with CREATE TABLE, or with --complete-insert",
				t.name, len(r.values))
		}
	}
	if len(r.values) != len(r.columns) {
		return r, syntaxError(r.line, "a row of %s has %d values for %d columns", t.name, len(r.values), len(r.columns))
	}
	for _, column := range t.needs {
		if !slices.Contains(r.columns, column) {
			return r, syntaxError(r.line, "a row of %s lacks Nacos' column %s", t.name, column)
		}
	}
	return r, nil
}
