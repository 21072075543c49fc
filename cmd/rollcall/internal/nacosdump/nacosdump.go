// Package nacosdump reads the configurations or the accounts in a SQL dump of Nacos' database, in MySQL's dialect or
// in standard SQL as PostgreSQL writes it. It takes the literal values of INSERT and COPY and executes nothing. It reads
// a stream once, and holds only the rows that it returns. The package is pure.
package nacosdump

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Limits bound what Read takes.
type Limits struct {
	// Text bounds the bytes of SQL, after gzip.
	Text int64
	// Rows and Bytes bound the rows of the tables that matter, and their size.
	Rows, Bytes int
}

// DefaultLimits leave room for a long history table, which costs only time.
var DefaultLimits = Limits{Text: 16 << 30, Rows: 200_000, Bytes: 512 << 20}

// Errors other than those of the reader wrap one of these. They name lines, never values.
var (
	ErrNotDump   = errors.New("no rows of Nacos' tables, and no definition of config_info")
	ErrTruncated = errors.New("the dump is cut off")
	ErrSyntax    = errors.New("the dump cannot be read")
	ErrTooLarge  = errors.New("the dump is too large")
)

// Dump is what a dump holds. The empty namespace is registry.DefaultNamespace.
type Dump struct {
	// Ops publish the contents, in the order of their keys, the formal one first. They are not validated.
	// A content that is too large is cut after config.MaxContent+1 bytes.
	Ops []config.Op
	// Namespaces are the rows of tenant_info.
	Namespaces []registry.Namespace
	// Skipped are the rows and statements that give no operation.
	Skipped []Skipped
	// Mismatches are the lines of the wanted contents whose md5 column has another checksum.
	Mismatches []int
	// AILine, unless 0, is where the rows of Nacos' AI registry begin. They are not read.
	AILine int
}

// Skipped is a row or a statement that cannot be taken.
type Skipped struct {
	// Key is zero if it is not known.
	Key config.Key
	// Gray is the name of a gray content.
	Gray   string
	Line   int
	Reason string
}

// Read reads a dump in UTF-8, or in UTF-16 with a byte order mark, plain or compressed with gzip. Keys that are not
// wanted get operations without a content, so that they can be counted. A dump may have no configuration.
func Read(from io.Reader, wanted func(config.Key) bool, limits Limits) (*Dump, error) {
	rows := newCollector(wanted, limits)
	seen, err := parse(from, limits, tables, rows)
	if errors.Is(err, ErrNotDump) {
		return nil, cmp.Or(seen.misnamed, err)
	} else if err != nil {
		return nil, err
	}
	d := rows.finish()
	none := len(d.Ops)+len(d.Skipped) == 0
	switch d.AILine = seen.aiLine; {
	case none && seen.misnamed != nil:
		return nil, seen.misnamed
	case none && !rows.defined && len(d.Namespaces) == 0:
		return nil, ErrNotDump
	}
	return d, nil
}

// parse gives a sink the rows of some tables.
func parse(from io.Reader, limits Limits, tables map[string]*table, into sink) (others, error) {
	text, err := decode(from, limits.Text)
	if err != nil {
		return others{}, err
	}
	p := parser{scanner: newScanner(text), tables: tables, into: into, layouts: map[string][]string{}}
	if p.isArchive() {
		return others{}, errArchive
	}
	switch err = p.statements(); {
	case p.in.err != nil && p.in.err != io.EOF:
		err = p.in.err
	case !p.sawTable: // so whatever else is wrong, it may be no SQL at all
		err = ErrNotDump
	}
	return p.others, err
}

func syntaxError(line int, format string, args ...any) error {
	return fmt.Errorf("%w: line %d: %s", ErrSyntax, line, fmt.Sprintf(format, args...))
}
