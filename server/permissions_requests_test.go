package server_test

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"maps"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
)

// request is one attempt at a route. A foreign one names nothing but the group Theirs.
type request struct {
	method, target, media, body string
	foreign                     bool
}

func (r request) String() string { return fmt.Sprintf("%s %s %.200q", r.method, r.target, r.body) }

// requests makes the attempts at any route from one stock of parameters.
type requests struct {
	world    *twogroups.World
	document *openapi3.T
	// switches are those of the Nacos routes, as `name=value`, by the folder of httpapi that reads them.
	switches map[string][]string
}

// switchInSource finds where a Nacos route reads a boolean, or chooses its handler by a parameter.
var switchInSource = regexp.MustCompile(`Flag\("(\w+)"|EqualFold\(r\.Optional\("(\w+)"|variant\{"(\w+)", "(\w+)"`)

func newRequests(t *testing.T, world *twogroups.World) *requests {
	response := must(world.Call(http.MethodGet, "/api/v1/openapi.json", ""))
	q := &requests{world: world, document: must(openapi3.NewLoader().LoadFromData([]byte(response.Body))),
		switches: map[string][]string{"v1": {"ephemeral=false"}, "v2": {"ephemeral=false"}}}
	sources := os.DirFS("../httpapi")
	err := fs.WalkDir(sources, ".", func(path string, _ fs.DirEntry, err error) error {
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		folder, _, _ := strings.Cut(strings.TrimPrefix(path, "internal/"), "/")
		for _, m := range switchInSource.FindAllStringSubmatch(string(must(fs.ReadFile(sources, path))), -1) {
			if on := m[1] + m[2] + m[3] + "=" + cmp.Or(m[4], "true"); !slices.Contains(q.switches[folder], on) {
				q.switches[folder] = append(q.switches[folder], on)
			}
		}
		return err
	})
	if err != nil || !slices.Contains(q.switches["configapi"], "import=true") || !slices.Contains(q.switches["v1"], "withInstances=true") {
		t.Fatalf("the sources of httpapi have the switches %v: %v", q.switches, err)
	}
	return q
}

// of yields the attempts at a route: with each aim, at a whole group and at everything. Ids and revisions are
// those of Theirs in any case.
func (q *requests) of(route gin.RouteInfo) iter.Seq[request] {
	w, build := q.world, q.nacos
	if q.document.Paths.Value(route.Path) != nil {
		build = q.native
	}
	aims := append(w.Aims(), twogroups.Aim{Group: twogroups.Theirs}, twogroups.Aim{})
	if aboutNoGroup.MatchString(route.Method + " " + route.Path) {
		aims = aims[:1]
	}
	return func(yield func(request) bool) {
		for _, a := range aims {
			for _, r := range build(route, a) {
				r.method, r.foreign = route.Method, a.Group == twogroups.Theirs && a.DataID != ""
				if !yield(r) {
					return
				}
			}
		}
	}
}

// version is the newest of the configuration that an aim means, or else of any in Theirs.
func (q *requests) version(a twogroups.Aim) *config.Version {
	all := q.world.Node.State().Configs()
	stored := cmp.Or(all.Get(config.NewKey("", twogroups.Theirs, a.DataID)), all.Get(config.NewKey("", twogroups.Theirs, twogroups.Secret+"-kept")))
	return cmp.Or(stored.Formal, stored.Versions[0])
}

func (q *requests) nacos(route gin.RouteInfo, a twogroups.Aim) (all []request) {
	grouped := a.Service
	if a.DataID != "" && !strings.Contains(grouped, "@@") {
		grouped = a.Group + "@@" + grouped
	}
	path := strings.NewReplacer(":namespace", "public", "*key", grouped, ":key", grouped).Replace(route.Path)
	if strings.Contains(path, "/cs/") {
		return q.nacosConfigs(route.Method, path, a)
	}
	if strings.Contains(path, "/ai/") {
		for _, fields := range a.AIFields() {
			query := url.Values{}
			for name, value := range fields {
				query.Set(name, value)
			}
			all = append(all, request{target: path + "?" + query.Encode()})
		}
		return all
	}
	if strings.Contains(path, "/v3/") || strings.Contains(path, "/v2/") && route.Method != http.MethodPatch && !strings.HasSuffix(path, "/beat") {
		grouped = a.Service
	}
	port := q.world.Port
	query := url.Values{"serviceName": {grouped}, "dom": {grouped}, "key": {grouped}, "groupName": {a.Group},
		"beat": {fmt.Sprintf(`{"ip":"127.0.0.1","port":%d,"cluster":"other"}`, port)}, "clientId": {fmt.Sprintf("127.0.0.1:%d#false", port)},
		"healthChecker": {`{"type":"NONE"}`}, "metadata": {"k=v"},
		"instances": {fmt.Sprintf(`[{"ip":"127.0.0.1","port":%d,"ephemeral":false}]`, port)},
	}.Encode() + fmt.Sprintf("&ip=127.0.0.1&port=%d&checkPort=%[1]d", port) +
		"&namespaceId=public&clusterName=DEFAULT&weight=3&protectThreshold=0.5&pageNo=1&pageSize=100&healthy=false&enabled=true&useInstancePort4Check=false"
	if strings.Contains(path, "/auth") && !strings.HasSuffix(path, "/login") { // each wrong login would wait for 2 s
		query += "&username=" + twogroups.Owner + "&password=changed-secret&newPassword=changed-secret&role=other&resource=*:*:*&action=rw"
	}
	all = []request{{target: path + "?" + query}}
	if a.Subject == q.world.Full || a == (twogroups.Aim{}) && route.Method == http.MethodGet {
		for _, on := range q.namingSwitches(path) {
			all = append(all, request{target: path + "?" + on + "&" + query}) // the first value counts
		}
	}
	return all
}

func (q *requests) namingSwitches(path string) []string {
	switch {
	case strings.Contains(path, "/v2/"):
		return q.switches["v2"]
	case strings.Contains(path, "/v3/"): // whose handlers call those of v2
		return slices.Concat(q.switches["v2"], q.switches["v3"])
	}
	return q.switches["v1"]
}

func (q *requests) nacosConfigs(method, path string, a twogroups.Aim) (all []request) {
	v := q.version(a)
	query := fmt.Sprintf("dataId=%s&group=%s&groupName=%[2]s&id=%d&nid=%d&tenant=&namespaceId=public&targetNamespaceId=public"+
		"&ip=127.0.0.1&pageNo=1&pageSize=100&policy=OVERWRITE", a.DataID, a.Group, v.ID, v.Revision)
	if method == http.MethodPost {
		query += "&content=changed"
	}
	if method == http.MethodPut {
		query += "&desc=changed"
	}
	if a.DataID != "" {
		query += fmt.Sprint("&ids=", v.ID)
	}
	switches := []string{"plain"}
	if a.Subject == q.world.Full || strings.HasSuffix(path, "/v1/cs/configs") || strings.HasSuffix(path, "/v1/cs/history") { // where they choose the handler
		switches = append(switches, q.switches["configapi"]...)
	}
	for _, on := range switches {
		r := request{target: path + "?" + on + "&" + query}
		switch action := path + "?" + on; {
		case method != http.MethodPost:
		case strings.Contains(action, "import"):
			r.media, r.body = upload(archive(a, "imported: true"))
		case strings.Contains(action, "clone"):
			r.media = "application/json"
			r.body = fmt.Sprintf(`[{"cfgId":%d,"configId":%[1]d,"dataId":"copy-%d","targetDataId":"copy-%[2]d","group":%q,"targetGroupName":%[3]q}]`, v.ID, v.Revision, a.Group)
		case strings.HasSuffix(path, "/listener"):
			r.media, r.body = "application/x-www-form-urlencoded", "Listening-Configs="+a.DataID+"%02"+a.Group+"%02%01"
		}
		all = append(all, r)
	}
	return all
}

// native sends the parameters that the OpenAPI document lists, since /api/v1 refuses others.
func (q *requests) native(route gin.RouteInfo, a twogroups.Aim) (all []request) {
	op := q.document.Paths.Value(route.Path).GetOperation(route.Method)
	stock := map[string]string{"namespace": "public", "group": a.Group, "service": a.Service, "dataId": a.DataID, "wait": "0s", "select": "all"}
	if a.DataID != "" {
		stock["ip"], stock["port"] = "127.0.0.1", fmt.Sprint(q.world.Port)
	}
	if route.Path == "/api/v1/configs/listeners" {
		stock["address"] = "127.0.0.1"
	}
	if drafts := q.world.Node.State().Configs().Drafts; strings.Contains(route.Path, "/configs/draft") && len(drafts) > 0 {
		stock["id"] = fmt.Sprint(drafts[0].ID)
	}
	if route.Path == "/api/v1/application" {
		stock["name"] = a.Service // the persistent instance gives no name
	}
	if route.Path == "/api/v1/link/changes" {
		stock["namespace"] = twogroups.Secret + "-lent"
	}
	if route.Path == "/api/v1/ai/entry" {
		stock["name"], stock["kind"] = a.DataID, "mcp"
	}
	query, switches := url.Values{}, []string{""}
	for _, ref := range op.Parameters {
		switch p := ref.Value; {
		case stock[p.Name] != "":
			query.Set(p.Name, stock[p.Name])
		case p.Schema.Value.Type.Is("boolean"):
			switches = append(switches, "&"+p.Name+"=true")
		case p.Name == "revision":
			switches = append(switches, fmt.Sprint("&revision=", q.version(a).Revision), "&gray=beta")
		case p.Required:
			query.Set(p.Name, fmt.Sprint(append(slices.Clone(p.Schema.Value.Enum), twogroups.Owner)[0]))
		}
	}
	media, bodies := q.nativeBodies(op, route.Path, a)
	for _, body := range bodies {
		for _, on := range switches {
			all = append(all, request{target: route.Path + "?" + query.Encode() + on, media: media, body: body})
		}
	}
	return all
}

func (q *requests) nativeBodies(op *openapi3.Operation, path string, a twogroups.Aim) (media string, bodies []string) {
	const asJSON = "application/json"
	switch {
	case strings.HasSuffix(path, "/configs/import"):
		return "application/octet-stream", []string{archive(a, "imported: natively")}
	case strings.HasSuffix(path, "/configs/changes"), strings.HasSuffix(path, "/configs/plan"), strings.HasSuffix(path, "/configs/drafts") && op.RequestBody != nil:
		for _, action := range []string{`"publish","content":"changed"`, `"delete"`, `"purge"`, `"promote","gray":{"name":"beta"}`,
			fmt.Sprint(`"rollback","revision":`, q.version(a).Revision), `"rollback"`} {
			for _, force := range []bool{false, true} {
				bodies = append(bodies, fmt.Sprintf(`{"force":%t,"changes":[{"group":%q,"dataId":%q,"action":%s}]}`, force, a.Group, a.DataID, action))
			}
		}
		return asJSON, append(bodies, fmt.Sprintf(`{"changes":[{"action":"clone","group":%q,"dataId":"copy","from":{"group":%q,"dataId":%q}}]}`,
			twogroups.Mine, a.Group, a.DataID))
	case strings.HasSuffix(path, "/configs/rollouts"):
		return asJSON, []string{fmt.Sprintf(`{"items":[{"namespace":"public","group":%q,"dataId":%q}]}`, a.Group, a.DataID)}
	case path == "/api/v1/plan":
		return asJSON, q.plans(a)
	case path == "/api/v1/batch":
		return asJSON, q.batches(a)
	case strings.HasSuffix(path, "/fallback") && op.RequestBody != nil:
		return asJSON, []string{`{"sources":["elsewhere"]}`}
	case strings.HasSuffix(path, "/link/wait"):
		return asJSON, []string{`{"link":"` + twogroups.Owner + `","namespace":"public","cluster":"other","index":1,"services":["DEFAULT_GROUP@@orders"],"timeoutMs":0,"limit":1}`}
	case op.RequestBody == nil || op.RequestBody.Value.Content[asJSON] == nil:
		return "", []string{""}
	}
	fields := map[string]any{"metadata": map[string]string{"k": "v"}, "ephemeral": false, "checker": map[string]string{"type": "NONE"}, "services": 1000, "minInstances": 3}
	maps.DeleteFunc(fields, func(name string, _ any) bool {
		return op.RequestBody.Value.Content[asJSON].Schema.Value.Properties[name] == nil
	})
	return asJSON, []string{string(must(json.Marshal(fields)))}
}

// batches has each route that a batch takes.
func (q *requests) batches(a twogroups.Aim) (bodies []string) {
	service := url.Values{"group": {a.Group}, "service": {a.Service}}.Encode()
	instance := fmt.Sprint(service, "&ip=127.0.0.1&port=", q.world.Port)
	for _, w := range []apiv1.BatchWrite{
		{Path: "/override", Query: instance, Body: `{"enabled":false}`},
		{Path: "/instance", Query: instance, Body: `{"ephemeral":false,"weight":7}`},
		{Path: "/service", Query: service, Body: `{"metadata":{"k":"v"}}`},
		{Path: "/service/cluster", Query: service, Body: `{"checker":{"type":"NONE"}}`},
		{Path: "/service/minimum", Query: service, Body: `{"minInstances":3}`},
	} {
		w.Method = http.MethodPut
		removal := apiv1.BatchWrite{Method: http.MethodDelete, Path: w.Path, Query: w.Query}
		bodies = append(bodies, string(must(json.Marshal(apiv1.Batch{Writes: []apiv1.BatchWrite{w, removal}}))))
	}
	return bodies
}

// plans has each kind of change with its removal, and a question about a service without any change.
func (q *requests) plans(a twogroups.Aim) (bodies []string) {
	service := fmt.Sprintf(`"namespace":"public","group":%q,"service":%q`, a.Group, a.Service)
	instance := fmt.Sprintf(`%s,"cluster":"DEFAULT","ip":"127.0.0.1","port":%d`, service, q.world.Port)
	for _, change := range []string{
		`"override":{` + instance + `,"enabled":false}`,
		`"instance":{` + instance + `}`,
		`"minimum":{` + service + `,"minInstances":3}`,
		`"standingDrain":{` + service + `,"select":["all"]}`,
		fmt.Sprintf(`"fallback":{"namespace":"public","group":%q,"sources":["public/%s"]}`, twogroups.Mine, twogroups.Theirs),
	} {
		for _, remove := range []bool{false, true} {
			bodies = append(bodies, fmt.Sprintf(`{"detail":true,"changes":[{%s,"remove":%t}]}`, change, remove))
		}
	}
	return append(bodies, `{"detail":true,"changes":[],"services":[{`+service+`}]}`)
}

func archive(a twogroups.Aim, content string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	must(io.WriteString(must(z.Create(a.Group+"/"+cmp.Or(a.DataID, "new"))), content))
	must(0, z.Close())
	return b.String()
}

func upload(file string) (media, body string) {
	var b strings.Builder
	form := multipart.NewWriter(&b)
	must(io.WriteString(must(form.CreateFormFile("file", "configs.zip")), file))
	must(0, form.Close())
	return form.FormDataContentType(), b.String()
}
