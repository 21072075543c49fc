package httpapi

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// v1Request sends "METHOD PATH" to the v1 API and returns "STATUS BODY".
func v1Request(s *Server, line string) string {
	method, path, _ := strings.Cut(line, " ")
	w := do(s, method, "/nacos/v1/"+path)
	return fmt.Sprint(w.Code, " ", w.Body)
}

func nacos2Server(t *testing.T) (*Server, *fake) {
	t.Helper()
	s, f := newTestServer(t, compat2)
	for _, line := range []string{
		"POST ns/instance?serviceName=a&ip=127.0.0.1&port=80",
		"POST ns/service?serviceName=b&groupName=g&protectThreshold=0.5",
		"POST ns/instance?serviceName=g@@b&ip=127.0.0.1&port=80&healthy=false&metadata=x=1",
		`PUT ns/cluster?serviceName=a&clusterName=DEFAULT&checkPort=81&useInstancePort4Check=false&healthChecker={"type":"TCP"}`,
		"POST console/namespaces?customNamespaceId=prod&namespaceName=Prod&namespaceDesc=live",
	} {
		if got := v1Request(s, line); !strings.HasPrefix(got, "200 ") {
			t.Fatalf("%s: %s", line, got)
		}
	}
	return s, f
}

func TestNacos2_ErrorsHaveItsStatusAndWords(t *testing.T) {
	t.Parallel()
	s, f := nacos2Server(t)
	const instance, page = "ns/instance?serviceName=a&ip=127.0.0.1", "&pageNo=1&pageSize=1"
	for _, c := range [][2]string{
		{"GET ns/service?serviceName=x", "400 service not found, namespace: public, serviceName: DEFAULT_GROUP@@x"},
		{"GET ns/service", "400 Parameter 'serviceName' is missing"},
		{"PUT ns/service?serviceName=x&protectThreshold=0", "400 service DEFAULT_GROUP@@x not found!"},
		{"DELETE ns/service?serviceName=x", "400 service DEFAULT_GROUP@@x not found!"},
		{"DELETE ns/service?serviceName=a", "400 Service DEFAULT_GROUP@@a is not empty, can't be delete. Please unregister instance first"},
		{"POST ns/service?serviceName=g@@b", "400 specified service g@@b already exists!"},
		{"POST ns/service?serviceName=x&metadata=a", "400 metadata format incorrect:a"},
		{`PUT ns/cluster?serviceName=x&clusterName=c&checkPort=1&useInstancePort4Check=true&healthChecker={"type":"TCP"}`, "400 service not found:DEFAULT_GROUP@@x"},
		{"GET ns/catalog/service?serviceName=x", "404 service DEFAULT_GROUP@@x is not found!"},
		{"GET ns/catalog/instances?serviceName=x&clusterName=c" + page, "404 service DEFAULT_GROUP@@x is not found!"},
		{"GET ns/catalog/instances?serviceName=a&clusterName=c" + page, "404 cluster c is not found!"},
		{"GET ns/catalog/instances?serviceName=a&clusterName=c", "400 Parameter 'pageNo' is missing"},
		{"PUT ns/operator/switches", "400 Parameter 'entry' is missing"},
		{"POST " + instance, "400 Param 'port' is required."},
		{"POST " + instance + "&port=x", "400 Param 'port' is illegal, the value should be between 0 and 65535.\r\n"},
		{"POST " + instance + "&port=80&weight=-1", "400 instance format invalid: The weights range from 0.0 to 10000.0"},
		{"PATCH " + instance + "&port=81", "404 no matched ip found!"},
		{"GET ns/instance/statuses?key=g@@x", `200 {"ips":[]}`},
		// Only the naming module of Nacos 2 has its own format of errors.
		{"POST auth/roles?role=ROLE_ADMIN&username=u", "400 caused: role 'ROLE_ADMIN' is not permitted to create!;"},
	} {
		if got := v1Request(s, c[0]); got != c[1] {
			t.Errorf("%s\n got %q\nwant %q", c[0], got, c[1])
		}
	}
	if in := f.Service(registry.NewServiceKey("", "", "a")).Instances(); len(in) != 1 || in[0].Weight != 1 {
		t.Errorf("a refused request changed the service: %v", in)
	}
}

func TestNacos2_ErrorsUnderAnotherContextPath(t *testing.T) {
	t.Parallel()
	s, _ := newTestServer(t, func(o *Options) { o.V1Compat2, o.ContextPath = true, "/registry" })
	wantAnswer(t, do(s, http.MethodGet, "/registry/v1/ns/service/"), http.StatusBadRequest, "Parameter 'serviceName' is missing")
}

func TestNacos2_ResponsesHaveItsFieldsAndThoseOf14(t *testing.T) {
	t.Parallel()
	s, _ := nacos2Server(t)
	const page = "pageNo=1&pageSize=9"
	for _, c := range [][]string{ // in order: a request, and parts of its response
		{"GET ns/instance/list?serviceName=a", `"groupName":"DEFAULT_GROUP","allIPs":false,"reachProtectionThreshold":false,"valid":true}`,
			`"instanceHeartBeatInterval":5000,"instanceHeartBeatTimeOut":15000,"ipDeleteTimeout":30000,"instanceIdGenerator":"simple"`,
			`"dom":"a"`, `"marked":false`},
		{"GET ns/instance/list?serviceName=g@@b", `"groupName":"g"`, `"reachProtectionThreshold":true`},
		{"GET ns/instance/list?serviceName=g@@x", `"hosts":[],"lastRefTime":0,"checksum":"","groupName":"g"`, `"valid":true`},
		{"GET ns/instance/list?serviceName=a&isCheck=true", `"ip":"127.0.0.1"`},
		{"GET ns/instance/list?serviceName=@@x", `"status":400`, `"message":"Service name filter error,caused: Param 'serviceName' is illegal`},
		{"PUT ns/instance/beat?serviceName=x&ip=127.0.0.1&port=80", `"code":20404,"lightBeatEnabled":true`},
		{"PATCH ns/instance?serviceName=g@@b&ip=127.0.0.1&port=80&metadata=y=2", "200 ok"},
		{"GET ns/instance?serviceName=g@@b&ip=127.0.0.1&port=80", `{"x":"1","y":"2"}`},
		{"GET ns/service?serviceName=a", `"selector":{"type":"none","contextType":"NONE"}`},
		{"GET ns/service/names", `"services":{"p`, `"public":["a","b"]`, `"META-INF/services":{`, `"public":["DEFAULT_GROUP@@a","g@@b"]`},
		{"GET ns/service/selector/types", `"data":["label","none"]`},
		{"GET ns/health/checkers", `"expectedResponseCode":200`, `"TCP":{}`},
		{"GET ns/operator/distro/client?ip=127.0.0.1&port=80", `{"responsibleServer":"10.0.0.1:8848"}`},
		{"GET ns/catalog/service?serviceName=a", `"contextType":"NONE"`, `"defaultCheckPort":81`, `"defCkport":81`},
		{"GET ns/catalog/services?pageNo=9&pageSize=1", `{"serviceList":[],"count":2}`},
		{"GET ns/catalog/services?pageNo=1&pageSize=1&withInstances=true", `"serviceName":"a"`, `"namespace":null`, `"healthChecker":null`},
		{"GET console/namespaces", `"namespaceDesc":"live"`, `"namespaceDesc":"Default Namespace"`},
		{"GET console/server/state", `"version":"2.5.1"`, `"auth_enabled":"false"`, `"startup_mode":"cluster"`, `"standalone_mode":"cluster"`},
		{"POST auth/users?username=shop&password=long-enough-1", `"message":"create user ok!","data":"create user ok!"`},
		{"POST auth/roles?username=shop&role=sales", `"data":"add role ok!"`},
		{"POST auth/roles?username=shop&role=stock", `"data":"add role ok!"`},
		{"POST auth/permissions?role=sales&resource=prod:*:*&action=rw", `"data":"add permission ok!"`},
		{"GET auth/users?search=accurate&username=sho*&" + page, `"totalCount":0`},
		{"GET auth/users?search=blur&username=sho*&" + page, `"totalCount":1`},
		{"GET auth/roles?search=accurate&role=stock&" + page, `[{"role":"stock","username":"shop"}]`},
		{"GET auth/permissions?search=blur&role=*ale*&" + page, `"totalCount":1`},
		{"GET auth/permissions?role=sales&resource=prod:*:*&action=r", `"data":true`},
		{"GET auth/permissions?role=stock&resource=prod:*:*&action=r", `"data":false`},
	} {
		got := v1Request(s, c[0])
		for _, part := range c[1:] {
			if !strings.Contains(got, part) {
				t.Errorf("%s lacks %s: %s", c[0], part, got)
			}
		}
	}
}

func TestNacos2_FieldsOf14KeepTheirValues(t *testing.T) {
	t.Parallel()
	s, _ := nacos2Server(t)
	for _, c := range [][2]string{
		{"GET ns/instance/list?serviceName=a", `"serviceName":"a"`},
		{"GET ns/service/names?namespaceId=public", `"count":1,`},
		{"GET ns/health/server", "total services: raft 2,"},
		{"GET console/namespaces?show=all&namespaceId=", `"namespaceShowName":"Public"`},
		{"GET auth/permissions?role=sales", "'pageNo'"},
	} {
		if got := v1Request(s, c[0]); !strings.Contains(got, c[1]) {
			t.Errorf("%s lacks %s: %s", c[0], c[1], got)
		}
	}
}

func TestNacos2_ItsOwnRoutesNeedAnAccount(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, compat2)
	for _, path := range []string{"ns/health/checkers", "ns/service/selector/types", "ns/ops/distro/client", "auth/permissions?resource=r"} {
		if got := v1Request(s, "GET "+path); !strings.HasPrefix(got, "403 ") {
			t.Errorf("%s: %s", path, got)
		}
	}
}

func TestNacos2_AListFitsTheMemoryReservedForIt(t *testing.T) {
	t.Parallel()
	for _, metadata := range []string{"", "preserved.instance.id.generator=" + strings.Repeat("g", 500)} {
		s, f := newTestServer(t, compat2)
		for port := range 100 {
			v1Request(s, fmt.Sprintf("POST ns/instance?serviceName=a&ip=127.0.0.1&port=%d&app=a&healthy=false&ephemeral=false"+
				"&weight=0.012345678901234567&metadata=%s", 60000+port, metadata))
		}
		service := f.Service(registry.NewServiceKey("", "", "a"))
		if size, reserved := len(s.PushList(service, "", true)), encode.ListSize(service); size > reserved {
			t.Errorf("a list of %d bytes has reserved %d", size, reserved)
		}
	}
}
