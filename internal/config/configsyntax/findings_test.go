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

// broken are certain to break an application, although Spring throws no exception.
var broken = []findingCase{
	{"properties", "a=1\n<<<<<<< HEAD\nb=2\n", 2, 1, "conflict marker"},
	{"properties", "a=1\r=======\r", 2, 1, "conflict marker"},
	{"properties", ">>>>>>> main\n", 1, 1, "conflict marker"},
	{"toml", "a = 1\n\"名\" = Secr3t\n", 2, 7, "not valid TOML"},
	{"toml", "a = 1\r\n[t]\r\nb = 1\r\nb = 2\r\n", 4, 1, "already defined"},
	{"yaml", "a: [\n<<<<<<< HEAD\n  b ]\n", 2, 1, "conflict marker"},
	{"text", "a\r\n<<<<<<< HEAD\r\nb\r\n||||||| base\r\n=======\r\nc\r\n>>>>>>> main\r\n", 2, 1, "conflict marker"},
	{"xml", "<a><![CDATA[\n<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> main\n]]></a>", 2, 1, "conflict marker"},
	{"toml", "a = '''\n<<<<<<< HEAD\nb\n=======\nc\n>>>>>>> main\n'''", 2, 1, "conflict marker"},
	{"properties", "db.password=••••••\n", 1, 13, "mask"},
	{"properties", "db.password ••••••\n", 1, 13, "mask"},
	{"properties", "pwd=" + strings.Repeat(`\u2022`, 6), 1, 5, "mask"},
	{"yaml", "url: redis://app:••••••@db/0\n", 1, 18, "mask"},
	{"yaml", "private-key: |\n  ••••••\n", 2, 3, "mask"},
	{"yaml", "secrets:\n- ••••••\n", 2, 3, "mask"},
	{"json", `{"token":"••••••"}`, 1, 11, "mask"},
	{"xml", "<a><!-- b --><password>••••••</password></a>", 1, 24, "mask"},
	{"toml", `dsn = "app:••••••@tcp(db)/a"`, 1, 12, "mask"},
	{"text", "jdbc:mysql://db/a?password=••••••&b=1", 1, 28, "mask"},
	{"yaml", "db:\n  password: #Secr3t\n  user: a\n", 2, 13, "begins with #"},
	{"yaml", "db:\r\n  'secretKey':   #Secr3t! # prod\r\n", 2, 18, "begins with #"},
	{"yaml", "tokens:\n- #Secr3t\n", 2, 3, "begins with #"},
	{"yaml", "db:\n  password: &Secr3t\n", 2, 13, "begins with &"},
	{"yaml", "db.pwd: &Secr3t@%\n---\na: &Secr3t@% 1\nb: *Secr3t@%\n", 1, 9, "begins with &"},
	{"yaml", "db: {password: &Secr3t, a: 1}\n", 1, 16, "begins with &"},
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
	{"properties", "\ufeffport=8080\n", 1, 1, "byte order mark"},
	{"properties", `dir=D:\Secr3t\logs`, 1, 7, "is lost"},
	{"properties", `dir=C:\temp\new`, 1, 7, "is lost"},
	{"properties", `id=^\d+$`, 1, 5, "is lost"},
	{"properties", "hosts=a,\\ \n  b\n", 1, 9, "last character"},
	{"properties", "名＝Secr3t\n", 1, 2, "full-width"},
	{"properties", "port ： 8080\n", 1, 6, "full-width"},
	{"properties", "\u3000port=8080\n", 1, 1, "U+3000"},
	{"properties", "server:\n  port: 8080\n", 2, 3, "looks like YAML"},
	{"json", `"Secr3t"`, 1, 1, "single value"},
	{"text", "a\n>>>>>>> main\n", 2, 1, "conflict marker"},
	{"yaml", "a: 1 # password: ••••••\n", 1, 18, "mask"},
	{"xml", "<a><!--\n<password>••••••</password>\n--></a>", 2, 11, "mask"},
	{"yaml", "password: #TODO\n", 1, 11, "begins with #"},
	{"yaml", "password: #${PASSWORD}\n", 1, 11, "begins with #"},
	{"yaml", "color: #ff0000\n", 1, 8, "begins with #"},
	{"yaml", "routing-key: #.order\n", 1, 14, "begins with #"},
	{"yaml", "query: &Secr3t\n", 1, 8, "begins with &"},
	{"yaml", "password: &Secr3t 1\n", 1, 11, "begins with &"},
	{"yaml", "password: 012345\n", 1, 11, "octal"},
	{"yaml", "area: 010\n", 1, 7, "octal"},
	{"yaml", "opens: 10:30\n", 1, 8, "base 60"},
	{"yaml", "hours: [9:00:00]\n", 1, 9, "base 60"},
	{"yaml", "version: 1.10\n", 1, 10, "loses zeros"},
	{"yaml", "agentId: 007\n", 1, 10, "loses zeros"},
	{"yaml", "phone: +4930123\n", 1, 8, "loses zeros"},
	{"yaml", "password: 12e345\n", 1, 11, "loses zeros"},
	{"yaml", "country: NO\n", 1, 10, "true or false"},
	{"yaml", "languages:\n- en\n- no\n", 3, 3, "true or false"},
	{"properties", "db.password=Secr3t \n", 1, 19, "space at the end"},
	{"properties", "db.password=1234\t\r\n", 1, 17, "space at the end"},
	{"properties", "host = db \n", 1, 10, "space at the end"},
	{"properties", "host=db\u00a0\n", 1, 8, "U+00A0"},
	{"properties", "pool.size=10 # the default is 8\n", 1, 14, "comment after"},
	{"properties", "db.password=\"Secr3t\"\n", 1, 13, "quotes become"},
	{"properties", "a=1\npool.size=10\nb=2\npool.size : 50\n", 4, 1, "already at line 2"},
	{"json", "{\"limit\": 10, \"a\": {\"limit\": 1},\n\"limit\": 50}", 2, 1, "already at line 1"},
	{"json", `[{"a": "\"//", "a": null}]`, 1, 16, "already at line 1"},
	{"yaml", "server.port: 8080\nserver:\n  port: 9090\n", 3, 3, "already at line 1"},
	{"yaml", "a:\n- b: {c.d: 1}\n  'b.c':\n    d:\n", 4, 5, "already at line 2"},
	{"toml", "a = 9223372036854775808\n", 1, 5, "not valid TOML"},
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
	{"json", `{"a": "\"//", "b": [{"a": 1}, {"a": ""}], "//": "c", "//": "d"}`},
	{"xml", "<?xml version='1.1'?><a>&#1;</a>"},
	{"xml", "\ufeff<?xml version=\"1.0\" encoding=\"GBK\" ?>\r\n<?xml-stylesheet href='a'?><a:b:c x:y='1' y = '\"' />"},
	{"xml", `<!DOCTYPE a PUBLIC "-//A//EN" "a.dtd"><a>&nbsp;</a>`},
	{"xml", `<!DOCTYPE a [<!-- b --><!ELEMENT a (#PCDATA)><!ENTITY b:c "&#60;d/>">]><a>e:&b:c;</a>`},
	{"properties", "\ufeff# z\r\nz=1\r\n# C:\\users\r\n# \\users\r\na=C:\\\\users\\\\x\r\nb=x,\\\r\n  y：z\\n\\u4e2d\r\nc\\ d\\:e = 名：＝\r\nf:\r\ng=\\ \r\n"},
	{"toml", "\ufeff[a]\r\nb = 'C:\\users'\r\n[[c]]\r\n[[c]]\r\n"},
	{"toml", "a = {\n  b = \"\\e\\x41\", # TOML 1.1\n  c = 07:30,\n}\nd = 1979-05-27 07:32Z\n"},
	{"text", "Heading\n=======\n\\u\nYour password shows as •••••• here.\n"},
	{"properties", "password.placeholder=••••••\nlogin.password=••••••••\ncard=••••••1234\n"},
	{"yaml", "a: 0\nb: 0.5\nprice: 2.50\nenabled: on\nversion: 1.0\nmode: 0644\nmonth: 01\nid: '010'\nc: !!str 010\nd: 00:30\ncode: 089\n"},
	{"yaml", "password: &p\nsecret: &s x\nb: [*p, *s]\ntoken: # set later\npwd: #密码\nroutes: #comment\n  a: 1\nkey: a #b1\n"},
	{"yaml", "a.b: 1\nc:\n- d: 1\n- d: 1\ne: [f: 1, f: 1]\ng: &g {h: 1}\ni: {<<: *g, h: 2}\n---\na:\n  b: 2\n"},
	{"properties", "a=1 \nb=Name: \nc=Order #1\nd=#fff\ne=two words \nf=a#b\n#---\na=2\n!---\na=3\n"},
}

// wantFinding compares the only finding with a case, and its marks with those of a model.
func wantFinding(t *testing.T, c findingCase, marks Finding) (message string) {
	t.Helper()
	r := Examine("a", c.kind, c.content)
	if !marks.Note {
		r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Note })
	}
	if r.Err != nil || len(r.Findings) != 1 {
		t.Errorf("%.60q: error %v, findings %v", c.content, r.Err, r.Findings)
		return ""
	}
	f := r.Findings[0]
	if f.Line != c.line || f.Column != c.column || f.Note != marks.Note || f.Fatal != marks.Fatal || !strings.Contains(f.Message, c.message) {
		t.Errorf("%.60q: %+v, want %d:%d %s", c.content, f, c.line, c.column, c.message)
	}
	if strings.Contains(f.Message, "Secr3t") || strings.Contains(f.Message, "'S'") || strings.Contains(f.Message, "e999") {
		t.Errorf("%q quotes a value", f.Message)
	}
	return f.Message
}

func TestExamine_WarnsOfWhatSpringFailsOn(t *testing.T) {
	for _, c := range failInSpring {
		if message := wantFinding(t, c, Finding{Fatal: true}); !strings.HasPrefix(message, "Spring cannot load ") {
			t.Errorf("%.60q: %q does not say that Spring fails", c.content, message)
		}
	}
}

func TestExamine_MarksWhatIsBrokenAsFatal(t *testing.T) {
	for _, c := range broken {
		wantFinding(t, c, Finding{Fatal: true})
	}
}

func TestExamine_NoWarningHidesAFatalFinding(t *testing.T) {
	for _, c := range [][2]string{
		{"yaml", numbered("k%d: 010\n", 3*maxWarnings) + "password: #Abc123\n"},
		{"yaml", numbered("k%d: 010\n", 3*maxWarnings) + "password: &Abc123\n"},
		{"yaml", "a: [010, b?]\n"},
		{"properties", numbered("k%d=\\a\n", 3*maxWarnings) + `dir=C:\users`},
		{"properties", strings.Repeat("# pwd=••••••\n", 3*maxWarnings) + "pwd=••••••"},
		{"toml", strings.Repeat("# pwd=••••••\n", 3*maxWarnings) + "a"},
	} {
		found := Examine("a", c[0], c[1]).Findings
		if len(found) == 0 || len(found) > maxWarnings || !found[len(found)-1].Fatal {
			t.Errorf("%.30q: %v", c[1], found)
		}
	}
}

func TestExamine_WarnsOfWhatIsMisread(t *testing.T) {
	for _, c := range misread {
		wantFinding(t, c, Finding{})
	}
}

func TestExamine_OnlyNotesWhatSpringLoads(t *testing.T) {
	for _, c := range noted {
		wantFinding(t, c, Finding{Note: true})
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
	for _, cases := range [][]findingCase{failInSpring, broken, misread, noted} {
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
