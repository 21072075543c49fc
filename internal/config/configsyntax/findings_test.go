package configsyntax

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

type findingCase struct {
	kind, content string
	line, column  int
	message       string
}

// failInSpring are valid for Go's parsers, or have no strict syntax. Secr3t stands for a value.
var failInSpring = []findingCase{
	{"yaml", "shop:\n  open: true\n\t\n  limit: 5\n", 3, 1, "a tab"},
	{"yaml", "a:\tSecr3t\n", 1, 3, "a tab"},
	{"yaml", "a:\n-\tb\n", 2, 2, "a tab"},
	{"yaml", "a: \"Secr3t\"\t# c\n", 1, 12, "a tab"},
	{"yaml", "a: 'b'\n\t# c\n", 2, 1, "a tab"},
	{"yaml", "password: !Secr3t\n", 1, 11, "unknown tag"},
	{"yaml", "password: !Secr3t x\n", 1, 11, "unknown tag"},
	{"yaml", "a:\n  !b:\n    c: 1\n", 2, 3, "unknown tag"},
	{"yaml", "a: !!int Secr3t\n", 1, 4, "fit its tag"},
	{"yaml", "urls: [http://h/b?x=Secr3t]\n", 1, 18, "question mark"},
	{"yaml", "名: \"x\\/Secr3t\"\n", 1, 6, "unknown escape"},
	{"yaml", "prefix: ._\n", 1, 9, "without digits"},
	{"yaml", "on: 1\nyes: 2\n", 2, 1, "already has"},
	{"yaml", "8: a\n010: b\n", 2, 1, "already has"},
	{"yaml", "a:\n  null: 1\n", 2, 3, "means null"},
	{"yaml", "pages:\n- 404: a.html\n", 2, 3, "inside a list"},
	{"yaml", "a: &a {1: b}\nc: [*a]\n", 1, 8, "inside a list"},
	{"yaml", "a:\n  <<: Secr3t\n", 2, 3, "merge key"},
	{"yaml", "a: &a {b: *a}\n", 1, 11, "its own anchor"},
	{"yaml", "a: " + strings.Repeat("[", 51) + strings.Repeat("]", 51), 1, 54, "50 levels"},
	{"json", "{\"a\": 1 /* \b */}", 1, 12, "control character"},
	{"json", `"Secr3t"`, 1, 1, "single value"},
	{"json", `{"a":` + strings.Repeat("[", 1000) + "1" + strings.Repeat("]", 1000) + "}", 1, 1005, "1,000 levels"},
	{"xml", "\n<?xml version=\"1.0\"?>\n<a/>", 2, 1, "very start"},
	{"xml", "<a b='Secr3t'\n   c='=' b = \"2\"/>", 2, 10, "already has"},
	{"xml", `<a b="1"c="2"/>`, 1, 9, "without a space"},
	{"xml", `<?xml encoding="UTF-8"?><a/>`, 1, 1, "XML declaration"},
	{"xml", `<?xmlversion="1.0"?><a/>`, 1, 13, "without a space"},
	{"xml", "<a><!Secr3t></a>", 1, 4, "no valid DOCTYPE"},
	{"xml", "<a/>\u00a0", 1, 5, "outside the root"},
	{"xml", "<a><!-- \x1b --></a>", 1, 9, "control character"},
	{"properties", "a=1\r\ndir=C:\\x\\users\\Secr3t\r\n", 2, 9, "four hexadecimal digits"},
	{"properties", "a=1,\\\n  #\\u12", 2, 4, "four hexadecimal digits"},
	{"properties", "# \\users\n", 1, 3, "four hexadecimal digits"},
}

// misread load in Spring, but not as they were meant.
var misread = []findingCase{
	{"yaml", "server:\n\u00a0\u00a0port: 8080\n", 2, 1, "U+00A0"},
	{"yaml", "server:\r\n\u3000port: 8080\r\n", 2, 1, "U+3000"},
	{"yaml", "server:\n  port:\u00a08080\n", 2, 8, "U+00A0"},
	{"yaml", "a:\n  -\u00a0b\n", 2, 4, "U+00A0"},
	{"yaml", "port\u200b: 8080\n", 1, 5, "U+200B"},
	{"yaml", "server:\n  port：8080\n", 2, 7, "full-width colon"},
	{"yaml", "a: 1\n  b：Secr3t\n", 2, 4, "full-width colon"},
	{"yaml", "a:\n- b：Secr3t\n", 2, 4, "full-width colon"},
	{"yaml", "server:\n  port:8080\n", 2, 7, "not a key"},
	{"yaml", "db:\n  password=Secr3t\n", 2, 11, "not a key"},
	{"yaml", "# db\na=Secr3t\nc=d\n", 2, 2, "key=value lines"},
	{"yaml", "port:8080\n", 1, 1, "without keys"},
	{"json", "{\"a\": 1},\n \"b\": \"Secr3t\"}", 1, 9, "after the end"},
	{"xml", `<?xml version="1.0" encoding="GBK"?><a>中</a>`, 1, 31, "stored as UTF-8"},
	{"properties", "a=1\n<<<<<<< HEAD\nb=2\n", 2, 1, "conflict marker"},
	{"properties", "a=1\r=======\r", 2, 1, "conflict marker"},
	{"properties", "\ufeffport=8080\n", 1, 1, "byte order mark"},
	{"properties", ">>>>>>> main\n", 1, 1, "conflict marker"},
	{"properties", `dir=D:\Secr3t\logs`, 1, 7, "is lost"},
	{"properties", `dir=C:\temp\new`, 1, 7, "is lost"},
	{"properties", `id=^\d+$`, 1, 5, "is lost"},
	{"properties", "hosts=a,\\ \n  b\n", 1, 9, "last character"},
	{"properties", "名＝Secr3t\n", 1, 2, "full-width"},
	{"properties", "port ： 8080\n", 1, 6, "full-width"},
	{"properties", "\u3000port=8080\n", 1, 1, "U+3000"},
	{"properties", "server:\n  port: 8080\n", 2, 3, "looks like YAML"},
	{"toml", "a = 1\n\"名\" = Secr3t\n", 2, 7, "not valid TOML"},
	{"toml", "a = 1\r\n[t]\r\nb = 1\r\nb = 2\r\n", 4, 1, "already defined"},
	{"toml", "a = 3e99999\n", 1, 5, "float"},
}

// noted are valid for their applications, or unchecked.
var noted = []findingCase{
	{"json", "{\n \"a\": 1, // why\n \"b\": \"//\"\n}", 2, 10, "comments"},
	{"json", "\ufeff/* why\r\n*/ {\"a\": 1} // end", 1, 1, "comments"},
	{"json", "\n{\"a\": {\"b\": []}}", 2, 1, "without any value"},
	{"json", "{}", 1, 1, "without any value"},
	{"json", "[/**/1]", 1, 2, "comments"},
	{"yaml", "a: &默认 1\nb: *默认\n", 1, 5, "stricter"},
	{"yaml", `a: "\ud83d\ude00"`, 1, 7, "stricter"},
	{"yaml", `a: "x"#c`, 1, 7, "stricter"},
	{"yaml", "a: [-, x]\n", 1, 5, "stricter"},
	{"yaml", "a: {b: -}\n", 1, 8, "stricter"},
	{"yaml", "%b c\n---\na: 1\n", 1, 3, "stricter"},
	{"yaml", "%YAML 1.2\n---\na: 1\n", 1, 1, "stricter"},
	{"toml", numbered("k%d = 1\n", maxTOMLSigns+1), 1, 1, "not checked"},
}

var intact = [][2]string{
	{"yaml", "\ufeffa: ${A:b}\r\n---\r\na: ${A:${B:c}}\r\n...\r\n---\r\n"},
	{"yaml", "rules:\n- !SHARDING\n  tables: {}\n- !!org.example.Rule {a: 1}\n"},
	{"yaml", "a: x\ty\t# c\td\nb: \"\t\"\nc: |\n  x\n  \ty\n# \t\nd: e\t\n"},
	{"yaml", "a: &a {x: 1}\nb:\n  <<: [*a]\n  404: x\n  '404': y\n  on: z\nc: [{'1': a, !!str 2: b}]\n"},
	{"yaml", "a: 注意：\u3000您好\nb:\n  注意：您好\nc:\n  http://h/?a=b\nd:\n  QUJD==\ne:\n- Path=/a\nf: g：h\n"},
	{"yaml", "? a\n: b\n? [c]\n: >2-\n   d\n"},
	{"yaml", "- a\n- b\n"},
	{"json", `[{"resource": "/*", "count": 1}]`},
	{"json", `{"a": "\"//", "a": null}`},
	{"xml", "<?xml version='1.1'?><a>&#1;</a>"},
	{"xml", "\ufeff<?xml version=\"1.0\" encoding=\"GBK\" ?>\r\n<?xml-stylesheet href='a'?><a:b:c x:y='1' y = '\"' />"},
	{"xml", `<!DOCTYPE a PUBLIC "-//A//EN" "a.dtd"><a>&nbsp;</a>`},
	{"xml", `<!DOCTYPE a [<!-- b --><!ELEMENT a (#PCDATA)><!ENTITY b:c "&#60;d/>">]><a>e:&b:c;</a>`},
	{"properties", "\ufeff# z\r\nz=1\r\n# C:\\users\r\n# \\users\r\na=C:\\\\users\\\\x\r\nb=x,\\\r\n  y：z\\n\\u4e2d\r\nc\\ d\\:e = 名：＝\r\nf:\r\ng=\\ \r\n"},
	{"toml", "\ufeff[a]\r\nb = 'C:\\users'\r\n[[c]]\r\n[[c]]\r\n"},
	{"text", "<<<<<<< \\u"},
}

func wantFinding(t *testing.T, c findingCase, note bool) (message string) {
	t.Helper()
	r := Examine("a", c.kind, c.content)
	if !note {
		r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Note })
	}
	if r.Err != nil || len(r.Findings) != 1 {
		t.Errorf("%.60q: error %v, findings %v", c.content, r.Err, r.Findings)
		return ""
	}
	f := r.Findings[0]
	if f.Line != c.line || f.Column != c.column || f.Note != note || !strings.Contains(f.Message, c.message) {
		t.Errorf("%.60q: %+v, want %d:%d %s", c.content, f, c.line, c.column, c.message)
	}
	if strings.Contains(f.Message, "Secr3t") || strings.Contains(f.Message, "'S'") || strings.Contains(f.Message, "e999") {
		t.Errorf("%q quotes a value", f.Message)
	}
	return f.Message
}

func TestExamine_WarnsOfWhatSpringFailsOn(t *testing.T) {
	for _, c := range failInSpring {
		if message := wantFinding(t, c, false); !strings.HasPrefix(message, "Spring cannot load ") {
			t.Errorf("%.60q: %q does not say that Spring fails", c.content, message)
		}
	}
}

func TestExamine_WarnsOfWhatIsMisread(t *testing.T) {
	for _, c := range misread {
		wantFinding(t, c, false)
	}
}

func TestExamine_OnlyNotesWhatSpringLoads(t *testing.T) {
	for _, c := range noted {
		wantFinding(t, c, true)
	}
}

func TestExamine_IsSilentOnIntactContents(t *testing.T) {
	for _, c := range intact {
		if r := Examine("a", c[0], c[1]); r.Err != nil || r.Findings != nil {
			t.Errorf("%q: error %v, findings %v", c[1], r.Err, r.Findings)
		}
	}
}

func TestExamine_WarnsOfTheFirstLinesOnly(t *testing.T) {
	for kind, line := range map[string]string{"yaml": "k%d:\t[a?, b?]\n", "properties": `k%d=\a\b` + "\n"} {
		found := Examine("a", kind, numbered(line, 3*maxWarnings)).Findings
		if len(found) != maxWarnings || found[maxWarnings-1].Line != maxWarnings {
			t.Errorf("%s: %v", kind, found)
		}
	}
}

func FuzzExamine(f *testing.F) {
	for _, cases := range [][]findingCase{failInSpring, misread, noted} {
		for _, c := range cases {
			if len(c.content) < 200 {
				f.Add(c.content)
			}
		}
	}
	for _, c := range intact {
		f.Add(c[1])
	}
	f.Fuzz(func(t *testing.T, content string) {
		lines := 1 + count(content, "\n", "\r", "\u0085", "\u2028", "\u2029")
		for _, kind := range []string{"yaml", "json", "xml", "properties", "toml"} {
			r := Examine("a", kind, content)
			if r.Err != nil && (r.Findings != nil || kind == "properties" || kind == "toml") || len(r.Findings) > maxWarnings+1 {
				t.Errorf("%s: error %v, findings %v", kind, r.Err, r.Findings)
			}
			for _, found := range r.Findings {
				if found.Line < 1 || found.Line > lines+1 || found.Column < 1 || found.Column > len(content)+1 ||
					len(found.Message) > 200 || !utf8.ValidString(found.Message) {
					t.Errorf("%s: %+v", kind, found)
				}
			}
		}
	})
}
