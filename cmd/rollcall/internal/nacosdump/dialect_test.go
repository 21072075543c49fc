package nacosdump

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/rollcall-io/rollcall/internal/config"
)

// summed is a statement with one row, whose checksum is that of a content.
func summed(dataID, literal, content string) string {
	return fmt.Sprintf("INSERT INTO nacos.config_info (data_id, group_id, content, md5) VALUES ('%s', 'G', %s, '%s');\n", dataID, literal, config.MD5(content))
}

func standard(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }

func escaped(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, "'", `\'`, "\n", `\n`).Replace(text) + "'"
}

func FuzzChecksumDecides(f *testing.F) {
	for _, content := range []string{`C:\temp\new`, `\\d+`, `C:\`, `it\'s`, `\'); --`, "it's\n", `\_`, strings.Repeat(`a\`, minRead)} {
		f.Add(content)
	}
	f.Fuzz(func(t *testing.T, content string) {
		for _, declared := range []string{"", "/*!40101 SET NAMES utf8 */;", "SET standard_conforming_strings = on;"} {
			d := read(t, declared+summed("a", standard(content), content)+summed("b", escaped(content), content)+summed("c", standard(content), content))
			if len(d.Ops) != 3 || len(d.Mismatches) > 0 || d.Ops[0].Content != content || d.Ops[1].Content != content || d.Ops[2].Content != content {
				t.Errorf("%s %.100q gives %.300s", declared, content, outline(d))
			}
		}
	})
}

func TestRead_TheFirstEvidenceDecidesForRowsWithoutAChecksum(t *testing.T) {
	const row, plain, tab = ` VALUES ('a', 'G', 'C:\temp');`, `C:\temp`, "C:\temp"
	const unsummed = "INSERT INTO config_info (data_id, group_id, content)" + row
	for sql, want := range map[string]string{
		unsummed: tab,
		`INSERT INTO config_info (data_id, group_id, "content")` + row:                           plain,
		`INSERT INTO "NACOS"."CONFIG_INFO" (data_id, group_id, content)` + row:                   plain,
		"INSERT INTO db.public.config_info (data_id, group_id, content)" + row:                   plain,
		"INSERT INTO `public`.`config_info` (data_id, group_id, content)" + row:                  tab,
		"SET standard_conforming_strings = off; CREATE TABLE public.tenant_info (a);" + unsummed: tab,
		summed("b", `'\n'`, `\n`) + `INSERT INTO his_config_info VALUES ('\');` + unsummed:       plain,
		summed("b", `'\n'`, "\n") + summed("c", `'\n'`, `\n`) + unsummed:                         tab,
		summed("a", `'C:\temp'`, "edited"):                                                       tab,
	} {
		if got := read(t, sql).Ops[0].Content; got != want {
			t.Errorf("%s\ngives %q", sql, got)
		}
	}
	late := unsummed + "\n" + summed("b", `'\n'`, `\n`)
	if _, err := Read(strings.NewReader(late), everything, DefaultLimits); !errors.Is(err, ErrSyntax) || !strings.Contains(err.Error(), "line 1 was read with MySQL's") {
		t.Errorf("evidence after a guess gives %v", err)
	}
	same(t, read(t, "SET standard_conforming_strings = on;\n"+late).Ops[0].Content, plain)
}

func TestRead_TheChecksumRestoresLineEndsThatTheFileHasLost(t *testing.T) {
	for _, content := range []string{"a\\\nb\n", "a\\\r\nb\r\n"} {
		for _, end := range []string{"\n", "\r\n", "\r"} {
			d := read(t, strings.NewReplacer("\r\n", end, "\n", end).Replace(summed("a", standard(content), content)))
			same(t, []any{d.Ops[0].Content, len(d.Mismatches)}, []any{content, 0})
		}
	}
	same(t, read(t, summed("a", `'a\n'`, "a\r\n")).Mismatches, []int{1}) // an escape was edited, not converted
}

func TestRead_ASecondReadingEndsWithTheWindow(t *testing.T) {
	d := read(t, summed("a", `'it\'s'`, "edited")+strings.Repeat(" ", maxRow+minRead)+summed("b", "'x'", "x"))
	same(t, []any{outline(d), d.Mismatches}, []any{"public/G/a=it's\npublic/G/b=x", []int{1}})
}

func TestRead_PostgreSQLsOwnForms(t *testing.T) {
	const copied = "COPY config_info (data_id, group_id, content) FROM "
	for sql, want := range map[string]string{
		into + `('a', 'G', e'it\'s\n\\');`:                 "public/G/a=it's\n\\",
		into + `('a', 'G', $x$it's $$\$x$);`:               `public/G/a=it's $$\`,
		into + `('a', 'G', E'\u00e9');`:                    "skipped a line 1: config_info.content is an expression",
		copied + "stdin;\na\tG\t\\101\n\\.":                "skipped a line 2: config_info.content is an expression",
		copied + "'/tmp/rows';":                            "skipped  line 1: COPY reads config_info from another file",
		`DELETE FROM "config_info" WHERE 1;`:               "skipped  line 1: DELETE on config_info is not executed",
		"DO $$ BEGIN " + into + "('a', 'G', 'x'); END $$;": "skipped  line 1: DO writes to config_info",
		"INSERT INTO config_info (data_id, group_id, content) OVERRIDING SYSTEM VALUE VALUES ('a', 'G', 'x');": "public/G/a=x",
	} {
		if got := outline(read(t, "SET standard_conforming_strings = on;"+sql)); !strings.HasPrefix(got, want) {
			t.Errorf("%s\ngives %s", sql, got)
		}
	}
}

func TestRead_NamesWhatKeepsItFromTheRows(t *testing.T) {
	const columns, rows = " (id, data_id, group_id, content)", " VALUES (1, 'a', 'G', 'secret');"
	const defined = "CREATE TABLE config_info" + columns + ";"
	for sql, want := range map[string]string{
		"INSERT INTO MY_TABLE" + columns + rows:                     `go into the table "MY_TABLE": rename it to config_info`,
		"INSERT INTO ``" + columns + rows:                           "a table without a name",
		"INSERT INTO " + columns + rows:                             "a table without a name",
		defined + "INSERT INTO nacos.`result 1`" + columns + rows:   `"result 1"`,
		"CREATE TABLE copy" + columns + "; INSERT INTO copy" + rows: `"copy"`,
		"INSERT INTO his_config_info" + columns + rows:              "no rows",
		"PGDMP\x01\x0e":   "pg_restore --file",
		"toc.dat\x00\x00": "pg_restore --file",
		"COPY config_info" + columns + " FROM stdin CSV;\n1,a\n\\.\n": "COPY with options",
		"COPY config_info" + columns + " FROM stdin;\n1\ta\n\\.\n":    "line 2: a row of config_info has 2 values for 4 columns",
		"\\connect a\nINSERT INTO public.config_info" + columns + rows + "\n\\encoding SQL_ASCII\n\\connect c\nINSERT INTO public.config_info" + columns + rows: `"a.public" and "c.public"`,
		"\\connect a\nINSERT INTO public.config_info" + columns + rows + "\n\\connect b\nINSERT INTO public.config_info" + columns + rows:                       `"a.public" and "b.public"`,
	} {
		if _, err := Read(strings.NewReader(sql), everything, DefaultLimits); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v, want %q", sql, err, want)
		}
	}
	same(t, outline(read(t, "INSERT INTO backup"+columns+rows+into+"('b', 'G', 'x');")), "public/G/b=x")
	same(t, outline(read(t, "COPY config_info"+columns+" FROM stdin;\n\\.\n")), "")
	same(t, outline(read(t, defined+"INSERT INTO his_config_info"+columns+rows)), "")
}

func sample(t *testing.T, name string) string {
	sql, err := os.ReadFile("testdata/" + name + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	return string(sql)
}

// pg_dump 15 wrote these files from test/sqldump/postgres.sql, which has the rows of the dump of MariaDB and two more.
func TestRead_TakesWhatPgDumpWrites(t *testing.T) {
	want := read(t, dumpOfMariaDB(t))
	text := func(dataID, content, desc string) config.Op {
		return config.Op{Action: config.Put, Key: config.NewKey("", "Z", dataID), Keep: config.FieldTags,
			Value: config.Value{Content: content, Attributes: config.Attributes{Type: "text", Desc: desc}}}
	}
	want.Ops = append(want.Ops, text("paths", "C:\\temp\\new\t\\\\d it\\'s\n\\.\n\\N\n-- $$; \\", `D:\`), text("unsummed", `C:\temp\`, ""))
	for _, name := range []string{"postgres-copy", "postgres-inserts", "postgres-column-inserts"} {
		sql := sample(t, name)
		windows := "\ufeff" + strings.ReplaceAll(sql, "\n", "\r\n")
		for _, saved := range []string{sql, windows, compressed(sql), inUTF16(binary.LittleEndian, windows)} {
			got, err := Read(iotest.OneByteReader(strings.NewReader(saved)), everything, DefaultLimits)
			same(t, []any{name, got, err}, []any{name, want, nil})
			accounts, err := ReadAccounts(strings.NewReader(saved), DefaultLimits)
			same(t, fmt.Sprint(accounts, err), `&{[{corp\ann $2a$10$one}] [{dev corp\ann}] [{dev dev:*:* rw}]} <nil>`)
		}
		for end := 0; end < strings.LastIndex(sql, "dump complete"); end += 61 {
			if _, err := Read(strings.NewReader(sql[:end]), everything, DefaultLimits); !errors.Is(err, ErrTruncated) && !errors.Is(err, ErrNotDump) {
				t.Fatalf("%s, cut after %d bytes: %v", name, end, err)
			}
		}
	}
}

func TestRead_BoundsTheSecondReadingOfOddRows(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	const rows = 50_000 // without the bound, each is read again up to the end of the file
	var sql strings.Builder
	for i := range rows {
		fmt.Fprintf(&sql, `,('a%d','G','\'(((')`, i)
	}
	same(t, len(read(t, "INSERT INTO config_info (data_id, group_id, content) VALUES "+sql.String()[1:]+";").Ops), rows)
}
