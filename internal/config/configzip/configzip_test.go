package configzip

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
)

var limits = Limits{Items: 10, Bytes: 4 << 20}

// pack makes a zip of names, each followed by its content.
func pack(files ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, _ := z.Create(files[i])
		io.WriteString(w, files[i+1])
	}
	z.Close()
	return b.String()
}

// unpack is the reverse of pack.
func unpack(t *testing.T, data string) (files []string) {
	t.Helper()
	r, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range r.File {
		text, err := entry{file: f}.text(nil)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f.Name, text)
	}
	return files
}

func write(t *testing.T, format Format, items ...Item) string {
	t.Helper()
	var b strings.Builder
	if err := Write(&b, format, items, time.Unix(1e9, 0)); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func read(t *testing.T, data string) *Archive {
	t.Helper()
	a, err := Read(data, limits)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func same(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %#v\nwant %#v", got, want)
	}
}

func exportOfNacos(t testing.TB, version string) string {
	data, err := os.ReadFile("testdata/nacos-2.5.1-" + version + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestExportsOfNacos_AreReadAndWrittenAlike(t *testing.T) {
	v1, v2 := read(t, exportOfNacos(t, "v1")), read(t, exportOfNacos(t, "v2"))
	same(t, []any{v1.Format, len(v1.Items), v2.Format, len(v2.Items)}, []any{V1, 6, V2, 6})
	same(t, v1.Items[1], Item{"DEFAULT_GROUP", "db.properties", "\ufeffpool.size=8\r\npool.name=main\r\n", "properties", "shop", "", config.FieldDesc, ""})
	same(t, v2.Items[3], Item{"RULES", "007", "a name that looks like a number", "text", "", "yes", 0, ""})
	same(t, v2.Items[2].Desc, "two\nlines")
	same(t, unpack(t, write(t, V1, v1.Items...)), unpack(t, exportOfNacos(t, "v1")))
	same(t, unpack(t, write(t, V2, v2.Items...)), unpack(t, exportOfNacos(t, "v2")))
}

func TestRead_TakesZipsThatWerePackedAgain(t *testing.T) {
	const metadata = "metadata:\r\n  - {group: g, dataId: 007, type: YML}\r\n"
	want := &Archive{Items: []Item{{Group: "g", DataID: "007", Content: "x", Type: "yaml", Omitted: config.FieldAppName | config.FieldDesc}}}
	for name, data := range map[string]string{
		"backslashes": pack(`g\`, "", `g\007`, "x", ".metadata.yml", "\ufeff"+metadata),
		"dot":         pack("./", "", "./g/007", "x", "./.metadata.yml", metadata),
		"Windows":     pack(`export\g\007`, "x", `export\g\Thumbs.db`, "?", `export\.metadata.yml`, metadata),
		"macOS": pack(".DS_Store", "?", "export/", "", "export/.DS_Store", "?", "export/g/", "", "export/g/007", "x", "export/g/.DS_Store", "?",
			"__MACOSX/export/g/._007", "?", "export/.metadata.yml", metadata),
	} {
		t.Run(name, func(t *testing.T) { same(t, read(t, data), want) })
	}
}

func TestRead_TellsATopFolderFromAGroup(t *testing.T) {
	for want, data := range map[string]string{
		"g/a h/b":          pack("top/g/a", "x", "top/h/b", "x"),
		"g/a":              pack("g/a", "x"),
		"g/.meta.yml g/a":  pack("g/.meta.yml", "x", "g/a", "x"),
		"g/a !g/sub/b":     pack("g/a", "x", "g/sub/b", "x"),
		"!../g/a":          pack("../g/a", "x"),
		"!../a !/g/a !g/.": pack("../a", "x", "/g/a", "x", "g/.", "x"),
	} {
		var names []string
		a := read(t, data)
		for _, item := range a.Items {
			names = append(names, item.Name())
		}
		for _, ignored := range a.Ignored {
			names = append(names, "!"+ignored.Name)
		}
		same(t, strings.Join(names, " "), want)
	}
}

func TestRead_ReportsWhatEntriesAndMetadataDisagreeOn(t *testing.T) {
	a := read(t, pack("stray", "x", "g/unlisted", "x", ".metadata.yml", "metadata: [{group: g, dataId: lost, type: text}]"))
	same(t, a, &Archive{Ignored: []Ignored{{Name: "stray", Reason: NotGroupAndDataID}, {Name: "g/unlisted", Reason: NotInMetadata}, {Name: "g/lost", Reason: NoEntry}}})
}

func TestRead_AMissingTypeFollowsTheName(t *testing.T) {
	a := read(t, pack("G/a.yml", "a: 1", "G/b", "x", ".metadata.yml", "metadata:\n- appName: ''\n  dataId: a.yml\n  group: G\n- {dataId: b, group: G, type: null}"))
	same(t, []any{a.Items[0].Type, a.Items[1].Type, a.Items[1].Omitted & config.FieldType}, []any{"yaml", "", config.FieldType})
}

func TestTags_AreReadAndWritten(t *testing.T) {
	const metadata = "metadata:\n- appName: ''\n  configTags: pay,core\n  dataId: a\n  group: G\n  type: text\n"
	item := read(t, pack("G/a", "x", ".metadata.yml", metadata)).Items[0]
	op := item.Op("", nil)
	same(t, []any{op.Tags, op.Keep & config.FieldTags, formatV2([]Item{item})}, []any{"pay,core", config.Fields(0), metadata})
}

func TestRead_KeepsTheTagsThatFit(t *testing.T) {
	for written, want := range map[string]string{
		"1,2,3,4,5,6,7": "1,2,3,4,5",
		"[pay, core]":   "pay,core",
		"[pay, [a], " + strings.Repeat("x", 65) + ", 'b,c']": "pay,b,c",
	} {
		same(t, read(t, pack("G/a", "x", ".metadata.yml", "metadata:\n- group: G\n  dataId: a\n  configTags: "+written)).Items[0].Tags, want)
	}
}

func TestRead_SkipsWhatCannotBeStoredAndTakesTheRest(t *testing.T) {
	listing := func(more string) string { return "metadata:\n- {group: G, dataId: good, type: '', desc: 好}\n" + more }
	for want, files := range map[string][]string{
		"G/e: it is empty":                              {"G/e", " \n"},
		"G/订单.yml: its dataId must be":                  {"G/订单.yml", "x"},
		"G/b (1).yml: its dataId must be":               {"G/b (1).yml", "x"},
		"a b/c: its group must be":                      {"a b/c", "x"},
		"G/\ufffd: its dataId must be":                  {"G/\xd6", "x", "G/\xd7", "y"},
		"G/b: the name occurs more than once":           {"G/b", "x", `G\b`, "y"},
		"G/b: it is larger than the limit of 2 MiB":     {"G/b", strings.Repeat("x", 5<<20)},
		"G/b: the text is not UTF-8 at line 2":          {"G/b", "a\n\xd6\xd0"},
		"G/b: the text is UTF-16":                       {"G/b", "\xff\xfea\x00"},
		"G/b: its metadata is not UTF-8 at line 3":      {"G/b", "x", ".metadata.yml", listing("- {group: G, dataId: b, desc: \xd6\xd0}")},
		"G/b: its metadata is not UTF-8 at line 2":      {"G/b", "x", ".meta.yml", "G.good.app=a\r\nG.b.app=\xd6\xd0"},
		".metadata.yml, line 3: the item needs":         {".metadata.yml", listing("- {dataId: b}")},
		"G/b: .metadata.yml does not list it: add it":   {"G/b", "x", ".metadata.yml", listing("")},
		"G/b: the name occurs more than once: keep one": {"G/b", "x", ".metadata.yml", listing(strings.Repeat("- {group: G, dataId: b}\n", 2))},
	} {
		a, err := Read(pack(append(files, "G/good", "x")...), Limits{Items: 10, Bytes: 1 << 20, SkipBad: true})
		if err != nil || len(a.Items) != 1 || a.Items[0].DataID != "good" || len(a.Ignored) != 1 {
			t.Errorf("%s: got %+v, %v", want, a, err)
		} else if got := a.Ignored[0].Name + ": " + a.Ignored[0].Explain(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestRead_NamesTheLineOfBadMetadata(t *testing.T) {
	for want, files := range map[string][]string{
		"is not YAML at line 3":   {".metadata.yml", "metadata:\n- group: G\n\tdataId: a\n"},
		"is not YAML at line 2":   {".metadata.yml", "metadata:\n- group: \x01\n"},
		"the item at line 3":      {".metadata.yml", "metadata:\n- {group: G, dataId: a}\n- group: G\n"},
		"line 2 of .meta.yml":     {".meta.yml", "G.a.app=b\r\nG\r\n"},
		".metadata.yml is UTF-16": {".metadata.yml", "\xff\xfem\x00"},
	} {
		if _, err := Read(pack(files...), limits); !errors.Is(err, ErrMetadata) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestRead_Refuses(t *testing.T) {
	var many, folders []string
	for i := range 50 {
		many, folders = append(many, "g/"+strings.Repeat("a", i+1), "x"), append(folders, "g/", "")
	}
	large, item := strings.Repeat("x", config.MaxContent), "- {group: g, dataId: a, type: text}\n"
	whole := pack("g/a", "some content")
	for name, c := range map[string]struct {
		data string
		want error
	}{
		"text":           {"secret", ErrNotZip},
		"cut off":        {whole[:len(whole)-9], ErrDamaged},
		"changed byte":   {whole[:36] + "\xff" + whole[37:], ErrDamaged},
		"many files":     {pack(many[:22]...), ErrTooLarge},
		"many folders":   {pack(folders...), ErrTooLarge},
		"large entry":    {pack("g/a", large+"x"), ErrTooLarge},
		"large together": {pack("g/a", large, "g/b", large, "g/c", "x"), ErrTooLarge},
		"many nodes":     {pack(".metadata.yml", strings.Repeat("[", 1000)), ErrTooLarge},
		"many listed":    {pack(".metadata.yml", "metadata:\n"+strings.Repeat(item, 11)), ErrTooLarge},
		"entry twice":    {pack("g/a", "x", `g\a`, "y"), ErrDuplicate},
		"listed twice":   {pack(".metadata.yml", "metadata:\n"+item+item), ErrDuplicate},
		"no line of V1":  {pack("g/a", "x", ".meta.yml", "secret"), ErrMetadata},
		"no YAML":        {pack(".metadata.yml", "metadata: 'secret"), ErrMetadata},
		"no list":        {pack(".metadata.yml", "metadata: secret"), ErrMetadata},
		"no anchor":      {pack(".metadata.yml", "metadata: *secret"), ErrMetadata},
		"blank type":     {pack(".metadata.yml", "metadata: [{group: g, dataId: a, type: ''}]"), ErrMetadata},
	} {
		if _, err := Read(c.data, limits); !errors.Is(err, c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestRead_AsksBeforeItUnpacks(t *testing.T) {
	const size = 100_000
	full, data := errors.New("full"), pack("g/a", strings.Repeat("\xe9", size))
	for room, want := range map[int64]error{size: full, 2 * size: full, 5 * size: nil} { // each byte is repaired as three
		_, err := Read(data, Limits{Items: 1, Bytes: size, Reserve: func(bytes int64) error {
			if room -= bytes; room < 0 {
				return full
			}
			return nil
		}})
		same(t, err, want)
	}
}

func TestRead_UnpacksNothingUnlessAllNamesAreAdmitted(t *testing.T) {
	denied, reserved := errors.New("denied"), int64(0)
	_, err := Read(pack("g/a", strings.Repeat("x", 100_000), "h/b", "x"), Limits{Items: 2, Bytes: 200_000,
		Reserve: func(bytes int64) error { reserved += bytes; return nil },
		Admit:   func(i *Item) error { return map[string]error{"h": denied}[i.Group] }})
	same(t, []any{err, reserved < 10_000}, []any{denied, true})
}

func TestWrite_KeepsDotsFromBecomingPaths(t *testing.T) {
	data := write(t, V1, Item{Group: "..", DataID: ".", Content: "x"})
	same(t, unpack(t, data), []string{"%2E%2E/%2E", "x"})
	same(t, read(t, data).Items[0].Name(), "../.")
}

func TestWrite_RefusesTheSameNameTwice(t *testing.T) {
	item := Item{Group: "g", DataID: "a", Content: "x"}
	if err := Write(io.Discard, V2, []Item{item, item}, time.Time{}); !errors.Is(err, ErrDuplicate) {
		t.Error(err)
	}
}

func FuzzRead(f *testing.F) {
	f.Add(exportOfNacos(f, "v1"))
	f.Add(exportOfNacos(f, "v2"))
	f.Add(pack(`top\g\a`, "x", "top/.meta.yml", "g.a.app=b"))
	f.Fuzz(func(t *testing.T, data string) {
		a, err := Read(data, Limits{Items: 8, Bytes: 4096})
		if err != nil {
			return
		}
		size := 0
		for _, item := range a.Items {
			if size += utf8.RuneCountInString(item.Content); size > 4096 || len(a.Items) > 8 || !utf8.ValidString(item.Content) {
				t.Fatalf("beyond the limits: %+v", a)
			}
		}
	})
}

// Checksums keep FuzzRead from changing names and metadata.
func FuzzReadEntries(f *testing.F) {
	f.Add("g/a", ".metadata.yml", "metadata:\n- &x {group: &g g, dataId: a, type: text, desc: *g}\n")
	f.Add(`t\g\a.yml`, "t/.meta.yml", "g.a~yml.app=b\r\n")
	f.Fuzz(func(t *testing.T, first, second, text string) {
		if strings.HasSuffix(first, "/") || strings.HasSuffix(second, "/") || len(first)+len(second) > 1000 {
			return
		}
		if a, err := Read(pack(first, "x", second, text), Limits{Items: 10, Bytes: 1 << 20, SkipBad: true}); err == nil {
			for _, item := range a.Items {
				if op := item.Op("", nil); op.Validate() != nil {
					t.Fatalf("invalid item %+v", item)
				}
			}
		}
		a, err := Read(pack(first, "x", second, text), limits)
		if err != nil {
			return
		}
		for _, item := range a.Items {
			if item.Group == "" || item.DataID == "" || strings.Count(item.Name(), "/") != 1 {
				t.Fatalf("item %+v", item)
			}
		}
	})
}

func FuzzWriteThenRead(f *testing.F) {
	for _, text := range []string{"", "null", "~", "1e3", "a: b", "a #b", "- a", "it's", "'", " a", "a\n", "a\n\n", "\na", "a\n b\n\nc", "a \nb",
		"\t", "\x00\x7f\u0085\u2028\ufeff", "😀", "---", strings.Repeat("word ", 30) + "- #end", strings.Repeat("word  ", 30)} {
		f.Add("a.b", text)
		f.Add(text, "x")
	}
	f.Fuzz(func(t *testing.T, name, text string) {
		item := Item{Group: name, DataID: name, Content: "x", Type: "json", AppName: text, Desc: text}
		if op := item.Op("", nil); op.Validate() != nil {
			return
		}
		got, err := Read(write(t, V2, item), Limits{Items: 100, Bytes: 1 << 20})
		if text == "" {
			item.Omitted = config.FieldDesc
		}
		if err != nil || !reflect.DeepEqual(got.Items, []Item{item}) {
			t.Fatalf("%+q came back as %+v, %v", formatV2([]Item{item}), got, err)
		}
	})
}
