package configsyntax

import (
	"strings"
	"testing"
)

func TestExamine_ErrorsNameLineAndColumn(t *testing.T) {
	for _, c := range []struct {
		dataID, kind, content string
		line, column          int
		problem               string
	}{
		{"a", "yaml", "a: 1\nb: [1, 2\nc: 3\n", 3, 2, "line 2"},
		{"a.yml", "text", "a:\n\tb: 1\n", 2, 1, "cannot start any token: a tab"},
		{"a.YAML", "", "a: 1\n---\nb:\n  c: 1\n  c: 2\n", 5, 3, `"c" is already at line 4`},
		{"a", "yaml", "a: 1\nb: \x01\n", 2, 4, "control"},
		{"a", "yaml", "a: *nowhere\n", 1, 4, "anchor"},
		{"a", "json", "{\n  \"名字\": 1,\n  \"名\": ,\n}", 3, 8, "invalid character ','"},
		{"a.json", "text", "[{\"a\": 1}]\r\n{}", 2, 1, "after top-level value"},
		{"a", "yaml", "a: \"x\"#c\nb: [1\n", 3, 1, "lacks a comma"},
		{"a", "yaml", "%TAG !e! tag:a\n%TAG !e! tag:a\n---\n", 2, 1, "duplicate"},
		{"a", "yaml", "version: @project.version@\n", 1, 10, "put it in quotes"},
		{"a", "yaml", "a:\n  b:\u00a01\n  c: 2\n", 3, 4, "at line 2, U+00A0"},
		{"a", "yaml", "server：\n  port: 1\n", 2, 7, "at line 1, a full-width colon"},
		{"a", "yaml", "a:\n  b: 1\n\u00a0\u00a0c: d: e\n", 3, 7, "U+00A0"},
		{"a", "json", "/* 名 */ {\"a\": 1, // b\n/* 名 */ }", 2, 9, "invalid character '}'"},
		{"a", "json", "{\"a\": 1 /* b }", 1, 9, "invalid character '/'"},
		{"a", "json", "{\"a\": 1，\"b\": 2}", 1, 8, "invalid character"},
		{"a", "json", "{“a”: 1}", 1, 2, "invalid character"},
		{"a", "json", "{\n\"dir\": \"D:\\ui\"\n}", 2, 11, "escape"},
		{"a", "json", "{\"a\":\"名", 1, 7, "unexpected end"},
		{"a", "json", "// nothing", 1, 10, "unexpected end"},
		{"a", "xml", "<?xml version='1.0'?><a>&#1;</a>", 1, 28, "illegal character"},
		{"a", "json", "{\"a\": ", 1, 6, "unexpected end"},
		{"a", "xml", "<a>\n  <b></c>\n</a>", 2, 9, "end tag"},
		{"a", "xml", "<a/>\n<b/>", 2, 1, "second root"},
		{"a", "xml", "<a/>\n oops", 2, 2, "outside the root"},
		{"a", "xml", "<a>x &y z</a>", 1, 7, "entity"},
		{"a", "xml", "<!-- nothing -->", 1, 17, "no root"},
	} {
		bad := Examine(c.dataID, c.kind, c.content).Err
		if bad == nil || bad.Line != c.line || bad.Column != c.column || !strings.Contains(bad.Problem, c.problem) {
			t.Errorf("%q: %v, want %d:%d %s", c.content, bad, c.line, c.column, c.problem)
		}
	}
}

func TestExamine_ErrorsQuoteNoValue(t *testing.T) {
	for kind, contents := range map[string][]string{
		"yaml": {"password: *Qecr3t", "a: [*Qecr3t]", "a: !Qecr3t{ [", "a: \"\\Qecr3t\""},
		"json": {`{"a": Qecr3t}`, `{"a": "\Qecr3t"}`, `{"a": "\uQecr3t"}`, `{"a": tQecr3t}`, `{"a": "b"Qecr3t"}`, `{"a": 1.Q}`},
		"xml": {"<a>&Qecr3t;</a>", "<a b='c&Qecr3t'/>", "<a>b<Qecr3t>c</a>", "<a>b</Qecr3t></a>", "<a>b</Qecr3t c</a>", "<a>b<3Qecr3t</a>",
			"<a/></Qecr3t>", "<Qecr3t:a></b:a>", "<?xml version='Qecr3t'?><a/>"},
	} {
		for _, content := range contents {
			if bad := Examine("a", kind, content).Err; bad == nil || strings.Contains(bad.Problem, "Q") || strings.Contains(bad.Problem, "'{'") {
				t.Errorf("%q: %v", content, bad)
			}
		}
	}
}

func TestExamine_AcceptsWhatFrameworksRead(t *testing.T) {
	laughs := "a0: &a0 [x, x]\n"
	for i := 'a'; i < 'z'; i++ {
		laughs += strings.NewReplacer("N", string(i+1), "P", string(i)).Replace("N0: &N0 [*P0, *P0, *P0, *P0, *P0, *P0]\n")
	}
	for _, c := range [][3]string{
		{"a.yaml", "yaml", "\ufeffserver:\r\n  port: ${PORT:8080}\r\n---\r\nserver:\r\n  port: 1\r\n"},
		{"a.yaml", "yaml", "# only a comment\n"},
		{"a.yaml", "yaml", "rules:\n- !SHARDING\n  tables: {}\n"},
		{"a.yaml", "yaml", "a: &a {x: 1}\nb: &b {y: 1}\nc:\n  <<: *a\n  <<: *b\n  1: a\n  '1': b\n"},
		{"a.yaml", "yaml", laughs},
		{"a.json", "json", "\ufeff[1e400, {\"a\": null}]\n"},
		{"a.xml", "xml", "<?xml version=\"1.0\" encoding=\"GBK\"?>\n<!DOCTYPE a [<!ENTITY me \"x\">]>\n<a>&me;中&amp;</a>\n"},
		{"a.yaml", "properties", "a=[\n"},
		{"a.properties", "text", "{ <"},
	} {
		if err := Examine(c[0], c[1], c[2]).Err; err != nil {
			t.Errorf("%.60q: %v", c[2], err)
		}
	}
}
