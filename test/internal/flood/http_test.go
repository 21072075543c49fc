package flood

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const (
	typeJSON = "application/json"
	typeForm = "application/x-www-form-urlencoded"
)

func httpShapes() []shape {
	const changes, publish, almostMiB = "POST /api/v1/configs/changes", "POST /nacos/v1/cs/configs", 1<<20 - 1000
	const large, key = "GET /api/v1/config?namespace=flood&group=large&dataId=c0", "tenant=flood&group=written&dataId=form&content="
	put := func(dataID, content string) string {
		return `{"action":"publish","namespace":"flood","group":"written","dataId":"` + dataID + `","content":"` + content + `"}`
	}
	asJSON := func(request, body string) exchange { return post(request, typeJSON, body) }
	changing := func(items string) exchange { return asJSON(changes, `{"changes":[`+items+`]}`) }
	random := rand.New(rand.NewPCG(1, 1))
	one, other := noise(random, maxContent), noise(random, maxContent)
	elements, latin1 := changing(repeated("{}", 24<<20)), strings.Repeat("\xe9", maxContent)
	bomb, crowd := zipOf(41, latin1), zipOf(10_000, "a")
	nativeImport := func(archive string) exchange {
		return post("POST /api/v1/configs/import?namespace=flood&overwrite=true", "application/octet-stream", archive)
	}
	nacosImport := func(archive string) exchange {
		return post(publish+"?import=true&namespace=flood&policy=OVERWRITE", "multipart/form-data; boundary=end-of-part",
			"--end-of-part\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"+archive+"\r\n--end-of-part--\r\n")
	}
	escapes := post(publish, typeForm, key+strings.Repeat("%E9", maxContent))
	var keys strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&keys, "absent%d%%02polled%%02%%02flood%%01", i)
	}
	poll := post(publish+"/listener?tenant=flood", typeForm, "Listening-Configs="+keys.String())
	poll.headers += "Long-Pulling-Timeout: 30000\r\n"
	list := "GET /nacos/v1/ns/instance/list?namespaceId=flood&serviceName=full0"
	export := "GET /api/v1/configs/export?namespace=flood&group=large"
	return []shape{
		{"http-elements", oneOf{elements, changing(repeated("{}", 4<<20)), changing(repeated("{}", almostMiB))}},
		{"http-members", oneOf{
			asJSON("PUT /api/v1/instance?namespace=flood&service=members&ip=10.2.0.1&port=80", `{"metadata":{`+members(almostMiB/11)+`}}`),
			post("POST /nacos/v1/ns/instance?namespaceId=flood&serviceName=members&ip=10.2.0.1&port=80", typeForm, "metadata={"+members(almostMiB/11)+"}"),
			post(publish, typeForm, key+"a"+strings.Repeat("&a", 3<<20)),
		}},
		{"http-login", oneOf{asJSON("POST /api/v1/login", "{"+members(almostMiB/11)+"}"), post("POST /nacos/v1/auth/login", typeForm, strings.Repeat("a&", almostMiB/2))}},
		{"http-nesting", oneOf{changing(nested(4 << 20)), changing(strings.Repeat("[", 4<<20))}},
		{"http-gzip", oneOf{elements.gzipped(), escapes.gzipped()}},
		{"http-utf8", oneOf{changing(joined(12, func(i int) string { return put(fmt.Sprint("latin", i), latin1) })), escapes}},
		{"http-zip", oneOf{nativeImport(bomb), nacosImport(bomb), nativeImport(crowd), nacosImport(crowd)}},
		{"http-yaml", oneOf{changing(put("a.yaml", "{"+repeated("a", maxContent-2)+"}")), changing(put("a.yaml", "["+repeated("0", maxContent-2)+"]"))}},
		{"http-publish", oneOf{post(publish, typeForm, key+one), post(publish, typeForm, key+other), changing(put("json", one)), changing(put("json", other))}},
		{"http-slow-sender", oneOf{unfinished{elements}, unfinished{escapes}, unfinished{nativeImport(strings.Repeat(one, 15))}}},
		{"http-slow-reader", oneOf{unread(large), unread("GET /nacos/v1/cs/configs?tenant=flood&group=large&dataId=c1"), unread(list), unread(export)}},
		{"http-long-poll", poll},
		{"http-export", oneOf{exchange{request: export}, exchange{request: "GET /api/v1/configs/export?namespace=flood"},
			exchange{request: "GET /nacos/v1/cs/configs?exportV2=true&tenant=flood&group=large"}}},
		{"http-search", oneOf{
			exchange{request: "GET /api/v1/configs?namespace=flood&content=no-such-text&limit=10000"},
			exchange{request: "GET /nacos/v1/cs/configs?search=blur&tenant=flood&dataId=*&group=*&pageNo=1&pageSize=10000"},
			exchange{request: "GET /nacos/v1/cs/configs?search=accurate&tenant=flood&dataId=&group=large&pageNo=1&pageSize=10000"},
		}},
		{"http-list", oneOf{exchange{request: list}, exchange{request: "GET /api/v1/instances?namespace=flood&limit=10000"},
			exchange{request: "GET /nacos/prometheus/namespaceId/flood"}}},
	}
}

func zipOf(entries int, content string) string {
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	for i := range entries {
		entry, _ := w.Create(fmt.Sprint("imported/c", i)) // nothing fails in memory
		_, _ = io.WriteString(entry, content)
	}
	_ = w.Close()
	return packed.String()
}

// oneOf draws a variant for each connection.
type oneOf []sender

func (o oneOf) send(ctx context.Context, n *nodes.Node, token string, random *rand.Rand) string {
	return o[random.IntN(len(o))].send(ctx, n, token, random)
}

// exchange is a request that is sent whole, and whose response is read.
type exchange struct {
	request, headers string
	body             []byte
}

func post(request, contentType, body string) exchange {
	return exchange{request, "Content-Type: " + contentType + "\r\n", []byte(body)}
}

func (e exchange) gzipped() exchange {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(e.body) // nothing fails in memory
	_ = w.Close()
	return exchange{e.request, e.headers + "Content-Encoding: gzip\r\n", packed.Bytes()}
}

func (e exchange) head(n *nodes.Node, token string) []byte {
	if token != "" {
		e.headers += "Authorization: Bearer " + token + "\r\n"
	}
	return fmt.Appendf(nil, "%s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n%s\r\n", e.request, n.HTTP, len(e.body), e.headers)
}

func (e exchange) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	return converse(ctx, n, net.Buffers{e.head(n, token), e.body}, true)
}

// unfinished sends all of a request but its last byte.
type unfinished struct{ exchange }

func (u unfinished) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	return converse(ctx, n, net.Buffers{u.head(n, token), u.body[:len(u.body)-1]}, true)
}

// unread repeats a request until the socket's buffers are full, and reads only the first status.
type unread string

func (u unread) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	return converse(ctx, n, net.Buffers{bytes.Repeat(exchange{request: string(u)}.head(n, token), 16)}, false)
}

// converse writes and reads at the same time, since a node may refuse before it has read the body.
func converse(ctx context.Context, n *nodes.Node, request net.Buffers, readAll bool) string {
	conn, err := dialPlainly(ctx, n.HTTP)
	if err != nil {
		return unlessEnded(ctx, unreachable)
	}
	var writer sync.WaitGroup
	defer writer.Wait()
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	_ = conn.(*net.TCPConn).SetLinger(0)               // a long run would otherwise use up the ports
	writer.Go(func() { _, _ = request.WriteTo(conn) }) // the response tells
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return unlessEnded(ctx, closed)
	}
	if readAll {
		_, _ = io.Copy(io.Discard, resp.Body) // the status counts
	} else if resp.StatusCode == http.StatusOK {
		<-ctx.Done()
	}
	return strconv.Itoa(resp.StatusCode)
}

func unlessEnded(ctx context.Context, outcome string) string {
	if ctx.Err() != nil {
		return held
	}
	return outcome
}
