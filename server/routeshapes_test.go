//go:build !race

package server

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

const (
	typeForm      = "application/x-www-form-urlencoded"
	typeJSON      = "application/json"
	typeZip       = "application/octet-stream"
	tinyEntries   = "zip of tiny entries"
	boundary      = "b"
	typeMultipart = "multipart/form-data; boundary=" + boundary
)

// shape is a kind of body that is costly for its size.
type shape struct {
	name, contentType string
	// query selects the variant of a route that reads it.
	query  string
	zipped bool
	build  func(size int) string
}

// fill repeats an element between two texts, up to a size. A %d in it is numbered.
func fill(before, element, after string) func(int) string {
	return func(size int) string {
		var b strings.Builder
		b.WriteString(before)
		head, tail, numbered := strings.Cut(element, "%d")
		for i := 0; b.Len()+len(element)+8+len(after) <= size; i++ {
			if b.WriteString(head); numbered {
				b.WriteString(strconv.Itoa(i) + tail)
			}
		}
		return b.String() + after
	}
}

// upTo keeps a body below the size at which a limit other than the route's refuses it.
func upTo(most int, build func(int) string) func(int) string {
	return func(size int) string { return build(min(size, most)) }
}

func gzipped(s shape) shape {
	s.name, s.zipped = s.name+", gzip", true
	return s
}

func formShapes() []shape {
	form := func(name string, build func(int) string) shape {
		return shape{name: name, contentType: typeForm, build: build}
	}
	return []shape{
		form("metadata members", fill(`metadata={`, `"%d":0,`, `"":0}`)),
		form("metadata pairs", fill(`metadata=`, `a=b,`, ``)),
		gzipped(form("metadata commas", fill(`metadata=`, `,`, `a`))),
		form("nesting", fill(`beat={"a":`, `[`, ``)),
		form("heartbeat metadata", fill(`beat={"ip":"127.0.0.2","port":1,"metadata":{`, `"":0,`, `"":0}}`)),
		form("targets", fill(`metadata=a=b&instances=[`, `{"ip":"1"},`, `{"ip":"1"}]`)),
		form("clusters", fill(`clusters=`, `a,`, ``)),
		form("selector", fill(`selector={"type":"label","expression":"`, `a%26`, `"}`)),
		form("invalid UTF-8", fill(`encoding=gbk&env=`, "\xff", ``)),
		form("escapes", fill(`env=`, "\x01", `%01`)),
		{name: "JSON members", contentType: typeJSON, build: fill(`{"metadata":{`, `"%d":"\n",`, `"":0}}`)},
	}
}

func configShapes() []shape {
	form := func(name string, build func(int) string) shape {
		return shape{name: name, contentType: typeForm, build: build}
	}
	shapes := []shape{
		form("content", upTo(config.MaxContent, fill(`content=`, `%d `, `+`))),
		form("encoded content", upTo(3*config.MaxContent, fill(`content=`, `%01`, ``))),
		gzipped(form("invalid UTF-8", fill(`content=`, "\xff", ``))),
		form("recoded content", fill(`encoding=latin1&content=`, "\xff", ``)),
		form("tags", fill(`content=x&config_tags=`, `a,`, ``)),
		form("beta addresses", fill(`content=x&betaIps=`, `1,`, ``)),
		form("listeners", upTo(150_000, fill(`Listening-Configs=`, "%d\x02g\x02old\x01", ``))),
		form("long listeners", fill(`Listening-Configs=`, strings.Repeat("k", 240)+"%d\x02"+strings.Repeat("g", 120)+"\x02old\x01", ``)),
		{name: "ids", contentType: typeForm, query: "delType=ids", build: fill(`ids=`, `9%d000000,`, ``)},
		{name: "clone list", contentType: typeJSON, query: "clone=true", build: fill(`[`, `{"cfgId":1},`, `{}]`)},
		{name: "clone members", contentType: typeJSON, query: "clone=true", build: fill(`[{"cfgId":1,"a":[`, `[],`, `0]}]`)},
		{name: "parts", contentType: typeMultipart, build: fill(``, "--b\r\n"+strings.Repeat("a: b\r\n", 1000)+"\r\nx\r\n", "--b--")},
	}
	for _, s := range zipShapes() {
		s.contentType, s.query, s.build = typeMultipart, "import=true", inMultipart(s.build)
		shapes = append(shapes, s)
	}
	return shapes
}

func aiShapes() []shape {
	form := func(name, before, element, after string) shape {
		return shape{name: name, contentType: typeForm, build: upTo(config.MaxContent, fill(before, element, after))}
	}
	const server = `serverSpecification={"name":"m","version":"1","protocol":"stdio"}&toolSpecification=`
	const card = `agentCard={"name":"a","version":"1","url":"u","preferredTransport":"t","protocolVersion":"1",`
	return []shape{
		form("tools", server+`{"tools":[`, `{"name":"%d"},`, `{}]}`),
		form("long tool", server+`{"tools":[{"description":"`, `aaaaaaa\n`, `"}]}`),
		form("skills", card+`"skills":[`, `{"id":"%d"},`, `{}]}`),
		form("long interface", card+`"additionalInterfaces":[{"url":"`, `aaaaaaa\n`, `"}]}`),
	}
}

func nativeShapes() []shape {
	body := func(name string, build func(int) string) shape {
		return shape{name: name, contentType: typeJSON, build: build}
	}
	publish := func(dataID, before, element, after string) func(int) string {
		return upTo(config.MaxContent, fill(`{"changes":[{"action":"publish","group":"g","dataId":"`+dataID+`","content":"`+before, element, after+`"}]}`))
	}
	return append(zipShapes(),
		body("empty changes", fill(`{"changes":[`, `{},`, `{}]}`)),
		body("4,096 empty changes", upTo(3*4096, fill(`{"changes":[`, `{},`, `{}]}`))),
		body("changes with unknown members", upTo(4000*60, fill(`{"changes":[`, `{"a":0,"b":0,"c":0,"d":0,"e":0,"f":0,"g":0,"h":0,"i":0,"j":0},`, `{}]}`))),
		body("small changes", upTo(4000*60, fill(`{"changes":[`, `{"action":"publish","group":"g","dataId":"%d","content":"x"},`, `{}]}`))),
		gzipped(body("unknown members", fill(`{`, `"%d":0,`, `"":0}`))),
		body("16,000 unknown members", upTo(150_000, fill(`{`, `"%d":0,`, `"":0}`))),
		body("wrong metadata", upTo(150_000, fill(`{"metadata":{`, `"%d":0,`, `"":0}}`))),
		body("nesting", fill(``, `[`, ``)),
		body("invalid UTF-8", fill(`{"description":"`, "\xff", `"}`)),
		body("invalid UTF-8 after a long text", fill(`{"description":"`, `a`, "\",\"name\":\"\xff\"}")),
		body("invalid UTF-8 after long contents", fill(`{"changes":[`, `{"content":"`+strings.Repeat("a", 10_000)+`"},`, "{\"content\":\"\xff\"}]}")),
		body("long name", fill(`{"`, `\u0001`, `":0}`)),
		body("error below a long name", fill(`{"`, `~`, `":x}`)),
		body("text", publish("a.txt", ``, `%d `, ``)),
		body("YAML keys", publish("a.yaml", `{`, `a,`, `}`)),
		body("YAML list", publish("a.yaml", ``, `- %d\n`, ``)),
		body("YAML nesting", publish("a.yaml", ``, `[`, ``)),
		body("YAML list after a string", publish("a.yaml", `''[`, `1,`, ``)),
		body("YAML strings", publish("a.yaml", ``, `'' `, ``)),
		body("YAML tag prefix", upTo(60_000, publish("a.yaml", `%TAG !a! `+strings.Repeat("x", 30_000)+`\n---\n`, `- !a!b\n`, ``))),
		body("XML nesting", publish("a.xml", ``, `<a>`, ``)),
		body("XML attributes", publish("a.xml", `<a `, `a='' `, `/>`)),
		body("JSON nesting", publish("a.json", ``, `[`, ``)))
}

func zipShapes() []shape {
	archive := func(name string, entries func(size int, add func(name, text string))) shape {
		return shape{name: name, contentType: typeZip, build: func(size int) string {
			var b bytes.Buffer
			w := zip.NewWriter(&b)
			entries(size, func(name, text string) {
				method := zip.Deflate
				if len(text) < 100 {
					method = zip.Store
				}
				f, _ := w.CreateHeader(&zip.FileHeader{Name: name, Method: method})
				_, _ = f.Write([]byte(text))
			})
			_ = w.Close()
			return b.String()
		}}
	}
	return []shape{
		archive("zip of Latin-1", func(size int, add func(name, text string)) {
			for i := range min(41, max(size>>19, 1)) {
				add(fmt.Sprint("g/", i), strings.Repeat("\xe9", config.MaxContent))
			}
		}),
		archive(tinyEntries, func(size int, add func(name, text string)) {
			for i := range min(10_000, size/400) {
				add(fmt.Sprint("g/", i), "x")
			}
		}),
		archive("zip of folders", func(size int, add func(name, text string)) {
			for i := range min(40_000, size/100) {
				add(fmt.Sprint(i, "/"), "")
			}
		}),
		archive("zip of metadata", func(size int, add func(name, text string)) {
			add(".metadata.yml", upTo(600_000, fill("metadata: {", "a,", "}"))(size))
		}),
		archive("zip of invalid metadata", func(size int, add func(name, text string)) { add(".meta.yml", strings.Repeat("\xff", 2*size)) }),
	}
}

func inMultipart(build func(int) string) func(int) string {
	return func(size int) string {
		var b strings.Builder
		w := multipart.NewWriter(&b)
		_ = w.SetBoundary(boundary)
		_ = w.WriteField("file", build(size))
		_ = w.Close()
		return b.String()
	}
}

func compress(text string) string {
	var b strings.Builder
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	_, _ = w.Write([]byte(text))
	_ = w.Close()
	return b.String()
}

// shapesFor are the bodies that a route of its API may have a parser for.
func shapesFor(rt route) []shape {
	switch {
	case rt.native() && rt.method == http.MethodGet:
		return nil
	case rt.native():
		return nativeShapes()
	case strings.Contains(rt.path, "/cs/"):
		return configShapes()
	case strings.Contains(rt.path, "/ai/"):
		return aiShapes()
	}
	return formShapes()
}

// readVariants are the parameters that select what a route responds with.
func readVariants(rt route) []string {
	switch {
	case rt.method != http.MethodGet:
		return nil
	case rt.path == "/nacos/v1/cs/configs":
		return []string{"", "show=all", "search=blur&dataId=", "search=accurate", "export=true&dataId=", "exportV2=true&dataId="}
	case strings.Contains(rt.path, "/cs/"):
		return []string{"", "search=accurate", "search=blur&dataId="}
	case rt.native():
		return []string{"", "service=&dataId="}
	}
	return []string{"", "env=x&withInstances=true&hasIpCount=false", "serviceName=&expr=" + strings.Repeat(".{1000}", 36)}
}
