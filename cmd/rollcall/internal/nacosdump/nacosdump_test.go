package nacosdump

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func everything(config.Key) bool { return true }

func read(t *testing.T, sql string) *Dump {
	t.Helper()
	d, err := Read(strings.NewReader(sql), everything, DefaultLimits)
	if err != nil {
		t.Fatalf("%.200q: %v", sql, err)
	}
	return d
}

func same(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %#v\nwant %#v", got, want)
	}
}

// outline has a line for each operation and for each thing that was skipped.
func outline(d *Dump) string {
	var lines []string
	for _, op := range d.Ops {
		lines = append(lines, strings.TrimSpace(fmt.Sprintf("%s=%s %s %s", op.Key, op.Content, op.Gray.Name, op.Gray.Rule)))
	}
	for _, s := range d.Skipped {
		lines = append(lines, fmt.Sprintf("skipped %s line %d: %s", s.Key.DataID, s.Line, s.Reason))
	}
	return strings.Join(lines, "\n")
}

const into = "INSERT INTO config_info (data_id, group_id, content) VALUES "

func TestRead_DecodesLiterals(t *testing.T) {
	for literal, want := range map[string]string{
		`'\0\'\"\b\n\r\t\Z\\\%\_\q'`: "\x00'\"\b\n\r\t\x1a\\\\%\\_q",
		`'it''s "so"'`:               `it's "so"`,
		`"say ""it's"""`:             `say "it's"`,
		"'a\r\n-- b; /* c */ # d'":   "a\r\n-- b; /* c */ # d",
		`'a' /* , */ "b" 'c'`:        "abc",
		`_binary 'a\\'`:              `a\`,
		`_utf8mb4'订😀'`:               "订😀",
		`N'a'`:                       "a",
		`0xE8AEA2`:                   "订",
		`_binary 0x61`:               "a",
		`x'6162'`:                    "ab",
		`8080`:                       "8080",
		`null`:                       "",
	} {
		same(t, outline(read(t, into+"('a', 'G', "+literal+");")), strings.TrimSpace("public/G/a="+want))
	}
}

func TestRead_FindsTheRowsOfEachFormOfStatement(t *testing.T) {
	const values, old = " ('a', 'G', 'x')", "1,'a','G','x',NULL,now(),CURRENT_TIMESTAMP,NULL,'::1','','',NULL,NULL,NULL,NULL,NULL"
	for _, sql := range []string{
		"insert low_priority ignore config_info(DATA_ID,group_id,content)value" + values + ";",
		"REPLACE INTO `nacos-config` . `CONFIG_INFO` (`data_id`, `group_id`, `content`) VALUES" + values + ";",
		"/*!40101 SET SQL_MODE='ANSI' */;" + `INSERT /*! IGNORE */ INTO "config_info" ("data_id", "group_id", "content") VALUES` + values + ";",
		"/*M!999999\\- enable the sandbox mode */ \n# it's\n-----it's\n/* it's; */" + into + values + "; -- end",
		into + values + " ON DUPLICATE KEY UPDATE content = VALUES(content);",
		"INSERT INTO config_info (gmt_create, id, md5, data_id, group_id, content) VALUES (date_add(now(), interval (1) day), -1.5, md5('a,)'), 'a', 'G', 'x');",
		"CREATE TABLE IF NOT EXISTS config_info (content text COMMENT 'a, b', `key` decimal(1,2), group_id text, data_id text, PRIMARY KEY (a, b));" +
			"INSERT INTO config_info VALUES ('x', 1, 'G', 'a');",
		"INSERT INTO config_info VALUES (" + old + ");",
		"INSERT INTO config_info VALUES (" + old + ",'');",
		"DELETE FROM config_info; INSERT INTO his_config_info VALUES ('" + strings.ReplaceAll(into, "'", "''") + ";');" + into + values + "; UPDATE users SET a = 'config_info';",
		"DELIMITER $$\r\nCREATE PROCEDURE p() BEGIN SELECT 1; SELECT 2; END$$\ndelimiter ;\n" + into + values + ";",
		"USE nacos\n" + into + values + ";",
		"use nacos-config -- ours\r\n" + into + values,
		"DROP DATABASE IF EXISTS a; DROP TABLE IF EXISTS config_info; TRUNCATE TABLE config_info; ROLLBACK;" + into + values + "; COMMIT; ROLLBACK;",
		"USE a;" + into + values + "; USE b; DROP TABLE config_info; DROP DATABASE b; BEGIN; ROLLBACK;",
		"DELIMITER ;;\n/*!50003 CREATE*/ /*!50003 TRIGGER t AFTER INSERT ON config_info BEGIN SET @a = '*/'; END */;;\nDELIMITER ;\n" + into + values + ";",
		"SET sql_mode = 'NO_BACKSLASH_ESCAPES'; INSERT INTO users VALUES ('\\'); SET sql_mode = @OLD_SQL_MODE;" + into + `('a', 'G', '\x');`,
	} {
		if got := outline(read(t, sql)); got != "public/G/a=x" {
			t.Errorf("%s\ngives %s", sql, got)
		}
	}
}

func TestRead_NamesWhatItCannotTakeAndTakesTheRest(t *testing.T) {
	const gray = "INSERT INTO config_info_gray (data_id, group_id, content, gray_name, gray_rule) VALUES "
	const spaced = "INSERT INTO config_info (data_id, group_id, content, tenant_id) VALUES "
	for sql, want := range map[string]string{
		into + "('b', 'G', concat('secret', 'y'));":                          "b line 2: config_info.content is an expression",
		into + "('b', 'G', 'secret' || 'y');":                                "b line 2: config_info.content is an expression",
		into + "('b', 'G', _gbk'secret');":                                   "b line 2: config_info.content is an expression",
		into + "\n(@name, 'G', 'secret');":                                   " line 3: config_info.data_id is an expression",
		into + "('b', 'G', 'secret'),\n('b', 'G', 'y');":                     "b line 2: the row at line 3 has the same name",
		spaced + "('b', 'G', 'secret', ''),\n('b', 'G', 'y', 'public');":     "b line 2: it differs from the row at line 3",
		"INSERT INTO config_info SELECT * FROM other;":                       " line 2: an INSERT into config_info without VALUES",
		"UPDATE `config_info` SET content = 'secret';":                       " line 2: UPDATE on config_info is not executed",
		"DELETE FROM nacos.config_info WHERE id = 1;":                        " line 2: DELETE on config_info is not executed",
		gray + `('a', 'G', 'y', 'g', '{"type":"tagv2","expr":"zone=a,b"}');`: "a line 2: rollcall has no such gray rule",
		gray + `('a', 'G', 'y', NULL, NULL);`:                                "a line 2: rollcall has no such gray rule",
	} {
		if got := outline(read(t, into+"('a', 'G', 'x');\n"+sql)); !strings.HasPrefix(got, "public/G/a=x\nskipped "+want) || strings.Contains(got, "secret") {
			t.Errorf("%s\ngives %s", sql, got)
		}
	}
}

func TestRead_NamesSQLThatWouldGiveOtherRows(t *testing.T) {
	const a, b = into + "('a', 'G', 'x');", into + "('b', 'G', 'secret')"
	for sql, want := range map[string]string{
		"GO\n" + b + ";" + a: " line 2: INSERT on config_info is within another statement",
		"mysqldump: [Warning] Using a password can be insecure.\n" + b + ";" + a:       " line 2: INSERT on config_info is within",
		"SET NAMES utf8\n" + b + ";" + a:                                               " line 2: INSERT on config_info is within",
		"DELETE FROM users\n" + b + ";" + a:                                            " line 2: INSERT on config_info is within",
		"DROP TABLE users\n" + b + ";" + a:                                             " line 2: INSERT on config_info is within",
		"DELIMITER $$\nCREATE PROCEDURE p() BEGIN " + b + "; END$$\nDELIMITER ;\n" + a: " line 2: INSERT on config_info is within",
		a + "GO\nUPDATE config_info SET content = 'secret';":                           " line 2: UPDATE on config_info is within",
		"UPDATE config_info SET content = 'secret';" + a:                               " line 1: UPDATE on config_info is not executed",
		"DELETE FROM config_info WHERE data_id = 'b';" + a:                             " line 1: DELETE on config_info is not executed",
		a + b + ";\n" + b + " ON DUPLICATE KEY UPDATE content = 'y';":                  "b line 1: ON DUPLICATE KEY UPDATE at line 2",
		b + ";\nDROP TABLE IF EXISTS users, `config_info`;" + a:                        "b line 1: DROP at line 2",
		b + ";\nDROP DATABASE nacos;" + a:                                              "b line 1: DROP at line 2",
		into + "('a', 'G', 'secret');\nDROP TABLE config_info;" + a:                    "a line 1: DROP at line 2",
		a + "START TRANSACTION;" + b + ";\nROLLBACK;":                                  "b line 1: ROLLBACK at line 2",
		a + "BEGIN; INSERT INTO tenant_info (tenant_id) VALUES ('dev');\nROLLBACK;":    " line 2: ROLLBACK is not executed",
	} {
		if got := outline(read(t, sql)); !strings.HasPrefix(got, "public/G/a=x\nskipped "+want) || strings.Count(got, "\n") != 1 || strings.Contains(got, "secret") {
			t.Errorf("%s\ngives %s", sql, got)
		}
	}
}

func TestRead_TakesARepeatedRowOnce(t *testing.T) {
	const rest = " INTO config_info (data_id, group_id, content, tenant_id) VALUES "
	for want, sql := range map[string]string{
		"x": "INSERT" + rest + "('a', 'G', 'x', ''), ('a', 'G', 'x', 'public');",
		"y": "INSERT IGNORE" + rest + "('a', 'G', 'y', ''), ('a', 'G', 'x', NULL);",
		"z": "REPLACE" + rest + "('a', 'G', 'x', ''), ('a', 'G', 'z', '');",
	} {
		same(t, outline(read(t, sql)), "public/G/a="+want)
	}
}

func TestRead_Refuses(t *testing.T) {
	const good = into + "('a', 'G', 'secret');\n"
	for sql, want := range map[string]string{
		"":                                   "no rows",
		"name: it's secret":                  "no rows",
		"CREATE TABLE tenant_info (id int);": "no rows",
		good + into + "('b', 'G', 'x'),":     "cut off: the statement at line 2",
		"-- MySQL dump 10.13\n" + into + "('b', 'G', 'x')":                        "cut off: the statement at line 2",
		good + "INSERT INTO config_i":                                             "cut off: the statement at line 2",
		good + into + "('b', 'G', 'secret\\":                                      "cut off: it ends within the string that begins at line 2",
		good + "/* a":                                                             "cut off: it ends within the comment",
		"LOCK TABLES config_info WRITE;" + good:                                   "cut off: it ends before UNLOCK",
		"-- MySQL dump 10.13  Distrib\n" + good:                                   "cut off: it lacks mysqldump's last line",
		good + into + "('b', 'G');":                                               "line 2: a row of config_info has 2 values for 3 columns",
		good + into + "('b', 'G', 'x';":                                           "line 2: a row of config_info has no closing bracket",
		good + into + "('b', 'G', 'x')\n" + good:                                  "line 3: a row of config_info must be followed by",
		"INSERT INTO config_info VALUES (1, 'secret');":                           "--complete-insert",
		"INSERT INTO config_info VALUES (" + strings.Repeat("'a',", 16) + "'a');": "--complete-insert",
		"INSERT INTO config_info VALUES (" + strings.Repeat("1,", 100) + "1);":    "more than 64 values",
		"INSERT INTO config_info (name) VALUES ('secret');":                       "lacks Nacos' column data_id",
		"USE a;" + good + "USE b;" + good:                                         `two databases or schemas, "a" and "b"`,
		inUTF16(binary.LittleEndian, "\ufeff"+good) + "\x00\xd8a\x00":             "damaged UTF-16",
		inUTF16(binary.LittleEndian, "\ufeff"+good) + "a":                         "damaged UTF-16",
		inUTF16(binary.LittleEndian, good):                                        "without a byte order mark",
		compressed(good)[:len(compressed(good))-3]:                                "cut off",
	} {
		if _, err := Read(strings.NewReader(sql), everything, DefaultLimits); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%q: got %v, want %q", sql, err, want)
		}
	}
	broken := errors.New("broken")
	if _, err := Read(io.MultiReader(strings.NewReader(good), iotest.ErrReader(broken)), everything, DefaultLimits); !errors.Is(err, broken) {
		t.Errorf("a failed read gives %v", err)
	}
}

func TestRead_KeepsToItsLimits(t *testing.T) {
	sql := into + "('a', 'G', '" + strings.Repeat("x", 1000) + "'), ('b', 'G', 'y');"
	for _, limits := range []Limits{{Text: 1000, Rows: 2, Bytes: 2000}, {Text: 2000, Rows: 1, Bytes: 2000}, {Text: 2000, Rows: 2, Bytes: 1000}} {
		if _, err := Read(strings.NewReader(compressed(sql)), everything, limits); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%+v: %v", limits, err)
		}
	}
	d, err := Read(strings.NewReader(sql), func(k config.Key) bool { return k.DataID == "b" }, Limits{Text: 2000, Rows: 2, Bytes: 1000})
	if same(t, err, nil); err == nil {
		same(t, outline(d), "public/G/a=\npublic/G/b=y")
	}
	same(t, len(read(t, into+"('a', 'G', '"+strings.Repeat("x", config.MaxContent+9)+"');").Ops[0].Content), config.MaxContent+1)
}

func TestRead_TheChecksumTellsConvertedLineEnds(t *testing.T) {
	for _, c := range []struct {
		summed, want string
		mismatches   []int
	}{{"a\nb", "a\nb", nil}, {"a\r\nb", "a\r\nb", nil}, {"edited", "a\r\nb", []int{1}}} {
		d := read(t, "INSERT INTO config_info (data_id, group_id, content, md5) VALUES ('a', 'G', 'a\r\nb', '"+config.MD5(c.summed)+"');")
		same(t, []any{d.Ops[0].Content, d.Mismatches}, []any{c.want, c.mismatches})
	}
}

func inUTF16(order binary.AppendByteOrder, text string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

func compressed(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

// dumpOfMariaDB was written by mariadb-dump 10.11.
func dumpOfMariaDB(t testing.TB) string {
	sql, err := os.ReadFile("testdata/mariadb.sql")
	if err != nil {
		t.Fatal(err)
	}
	return string(sql)
}

func TestRead_TakesEveryTableOfADumpHoweverItWasSaved(t *testing.T) {
	put := func(namespace, dataID string, gray config.Gray, keep config.Fields, v config.Value) config.Op {
		return config.Op{Action: config.Put, Key: config.NewKey(namespace, "G", dataID), Gray: gray, Keep: keep, Value: v}
	}
	gray := func(g config.Gray, content string) config.Op {
		return put("", "shop.yml", g, config.AllFields, config.Value{Content: content})
	}
	want := &Dump{
		Ops: []config.Op{
			put("dev", "cipher-aes-db", config.Gray{}, config.FieldTags|config.FieldType, config.Value{Content: "c2VhbGVk", EncryptedDataKey: "a2V5"}),
			put("", "shop.yml", config.Gray{}, 0, config.Value{Content: "name: '订单😀'\r\npath: \"C:\\\\a\"\n", Attributes: config.Attributes{
				Type: "yaml", AppName: "shop", Desc: "商店", Use: "use", Effect: "effect", Schema: "schema", Tags: "pay,core"}}),
			gray(config.Beta("10.0.0.1"), "a: beta"), gray(config.Labels("east", "zone=a,tier=b"), "a: east"), gray(config.Tag("blue"), "a: blue"),
		},
		Namespaces: []registry.Namespace{{ID: "dev", Name: "开发", Description: "for trials"}},
	}
	sql := dumpOfMariaDB(t)
	windows := "\ufeff" + strings.ReplaceAll(sql, "\n", "\r\n")
	for _, saved := range []string{sql, windows, strings.ReplaceAll(sql, "\n", "\r"), windows + windows, sql + "\x1a", compressed(sql),
		inUTF16(binary.LittleEndian, windows), inUTF16(binary.BigEndian, "\ufeff"+sql), compressed(inUTF16(binary.BigEndian, windows))} {
		got, err := Read(iotest.OneByteReader(strings.NewReader(saved)), everything, DefaultLimits)
		same(t, []any{got, err}, []any{want, nil})
	}
}

func TestRead_ADumpThatIsCutAnywhereIsAnError(t *testing.T) {
	sql := dumpOfMariaDB(t)
	for end := 0; end < strings.LastIndex(sql, "-- Dump completed"); end += 13 {
		if _, err := Read(strings.NewReader(sql[:end]), everything, DefaultLimits); !errors.Is(err, ErrTruncated) && !errors.Is(err, ErrNotDump) {
			t.Fatalf("cut after %d bytes: %v", end, err)
		}
	}
}

func FuzzReadDump(f *testing.F) {
	f.Add(dumpOfMariaDB(f))
	f.Add("DELIMITER $$\n" + into + "(x'61', _binary 0x47, 'x' \"y\"), (now(), NULL, 1)$$ UPDATE config_info SET a = 1$$")
	f.Add(inUTF16(binary.LittleEndian, "\ufeff"+into+"('a', 'G', '😀');"))
	f.Add(compressed(into + "('a', 'G', 'x');"))
	limits := Limits{Text: 1 << 20, Rows: 16, Bytes: 4096}
	f.Fuzz(func(t *testing.T, sql string) {
		d, err := Read(strings.NewReader(sql), everything, limits)
		if err != nil {
			return
		}
		size, seen := 0, map[slot]bool{}
		for _, op := range d.Ops {
			at := slot{op.Key, op.Gray.Name}
			if size += len(op.Content); seen[at] || size > limits.Bytes || len(d.Ops)+len(d.Skipped) > limits.Rows {
				t.Fatalf("repeated, or beyond the limits: %+v", d)
			}
			seen[at] = true
		}
	})
}

func FuzzQuoteThenRead(f *testing.F) {
	f.Add("it's \\%\x00\r\n\x1a; -- */")
	escaped := strings.NewReplacer(`\`, `\\`, "'", `\'`, `"`, `\"`, "\x00", `\0`, "\n", `\n`, "\r", `\r`, "\x1a", `\Z`)
	doubled := strings.NewReplacer(`\`, `\\`, "'", "''")
	f.Fuzz(func(t *testing.T, content string) {
		for _, literal := range []string{"'" + escaped.Replace(content) + "'", "'" + doubled.Replace(content) + "'", fmt.Sprintf("X'%x'", content)} {
			d := read(t, "INSERT INTO other VALUES ("+literal+");"+into+"('a', 'G', "+literal+"), ('b', 'G', 'y');")
			same(t, []any{d.Ops[0].Content, d.Ops[1].Content}, []any{content, "y"})
		}
	})
}
