package migrate

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// idleMember serves a member of a Nacos 2 cluster without clients, whose data are those of s.
func (s side) idleMember(others string, intercept interceptor) string {
	return s.front(func(w http.ResponseWriter, r *http.Request) bool {
		if intercept(w, r) {
			return true
		}
		body, own := map[string]string{
			"/nacos/v1/console/server/state":            `{"version":"2.5.1"}`,
			"/nacos/v1/core/cluster/nodes":              fmt.Sprintf(`[{"address":%q},{"address":%q}]`, r.Host, others),
			"/nacos/v1/core/cluster/self":               fmt.Sprintf(`{"address":%q}`, r.Host),
			"/nacos/v2/core/loader/current":             `{"peer":{"metaInfo":{"clientIp":"127.0.0.2","labels":{"source":"cluster"}}}}`,
			"/nacos/v1/cs/communication/configWatchers": `{"lisentersGroupkeyStatus":{}}`,
		}[r.URL.Path]
		if own {
			fmt.Fprint(w, body)
		}
		return own
	})
}

func TestSwitchOff_IsSafeOnlyAfterLookingAtEveryMember(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		theirs.must("POST", "/ns/service?serviceName=web")
		sh := ours.shell(t)
		sh.Must("import --configs " + sourceURL(theirs.base))
		ours.publish("a", "edited after the move")
		var looks atomic.Int32
		connected := responding("/loader/current", http.StatusOK, `{"c":{"metaInfo":{"clientIp":"127.0.0.7","labels":{"source":"sdk","module":"config"}}}}`)
		check := func(name, source string, code int, want string) {
			r := sh.Exec("compare --switch-off " + sourceURL(source) + fast)
			if out := strings.Join(strings.Fields(r.Stdout), " "); r.Code != code || !strings.Contains(out, want) || strings.Contains(out, "Safe") != (code == 0) {
				t.Errorf("%s: %+v", name, r)
			}
		}
		for name, c := range map[string]struct {
			second interceptor
			code   int
			want   string
		}{
			"idle":      {asNacos1, cli.ExitOK, "on its 2 members"},
			"connected": {connected, cli.ExitDiffers, "connection 127.0.0.7 config"},
			"reconnecting": {func(w http.ResponseWriter, r *http.Request) bool {
				return strings.HasSuffix(r.URL.Path, "/loader/current") && looks.Add(1) > 1 && connected(w, r)
			}, cli.ExitDiffers, "connection 127.0.0.7"},
			"long poll":  {responding("/configWatchers", 200, `{"lisentersGroupkeyStatus":{"127.0.0.8":""}}`), cli.ExitDiffers, "listener 127.0.0.8 public/G/a"},
			"UDP":        {responding("/subscribers", 200, `{"count":1,"subscribers":[{"ip":"127.0.0.9"}]}`), cli.ExitDiffers, "subscriber 127.0.0.9 public/DEFAULT_GROUP@@web"},
			"starting":   {responding("", http.StatusServiceUnavailable, "STARTING"), cli.ExitUnavailable, "Not checked: member"},
			"forbidden":  {responding("/loader/current", http.StatusForbidden, "no"), cli.ExitDenied, "Not checked: member"},
			"no route":   {responding("/configWatchers", http.StatusNotFound, "no"), cli.ExitFailure, "Not checked: member"},
			"other JSON": {responding("/configWatchers", http.StatusOK, "{}"), cli.ExitFailure, "not a list of listeners"},
		} {
			second := strings.TrimPrefix(theirs.idleMember("", c.second), "http://")
			check(name, theirs.idleMember(second, asNacos1), c.code, c.want)
		}
		check("down", theirs.idleMember(freeport.FreeAddress(t), asNacos1), cli.ExitUnavailable, "Not checked: member")
		check("no members", theirs.idleMember("", responding("/cluster/nodes", http.StatusOK, "[]")), cli.ExitFailure, "lists no members")

		first := theirs.idleMember(strings.TrimPrefix(theirs.idleMember("", asNacos1), "http://"), asNacos1)
		theirs.publish("a", "edited too")
		check("conflict", first, cli.ExitDiffers, "public/G/a changed on both sides")
		theirs.must("POST", "/ns/instance?serviceName=db&ip=127.0.0.1&port=1&ephemeral=false")
		check("persistent", first, cli.ExitDiffers, "persistent 127.0.0.1:1 public/DEFAULT_GROUP@@db")
		sh.Fails("compare --switch-off -n public "+sourceURL(first), cli.ExitUsage, "neither --follow nor --namespace")
	})
}

func TestSwitchOff_ReachesMembersByTheNamesInTheSource(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		inner := []string{freeport.FreeAddress(t), freeport.FreeAddress(t)} // nothing listens there
		var hosts []string
		for _, self := range inner {
			nodes := responding("/cluster/nodes", http.StatusOK, fmt.Sprintf(`[{"address":%q},{"address":%q}]`, inner[0], inner[1]))
			hosts = append(hosts, strings.TrimPrefix(theirs.idleMember("", func(w http.ResponseWriter, r *http.Request) bool {
				return nodes(w, r) || responding("/cluster/self", http.StatusOK, fmt.Sprintf(`{"address":%q}`, self))(w, r)
			}), "http://"))
		}
		sh := ours.shell(t)
		sh.Must("compare --switch-off nacos://" + strings.Join(hosts, ",") + fast)
		sh.Fails("compare --switch-off nacos://"+hosts[0]+fast, cli.ExitUnavailable, "cannot tell whether it is safe")
	})
}

func TestSwitchOff_FindsProvidersInNamespacesThatNacos3DoesNotList(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.instance("POST", "web&namespaceId=undeclared", "127.0.0.5", lasting)
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			return asNacos3(w, r) || responding("/namespace/list", http.StatusOK, "[]")(w, r)
		}))
		sh := ours.shell(t)
		if r := sh.Exec("compare --switch-off " + source + fast); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "undeclared/DEFAULT_GROUP@@web") {
			t.Errorf("%+v", r)
		}
		theirs.publish("app", "1", "&tenant=undeclared")
		if out := sh.Must("import --configs --dry-run " + source); !strings.Contains(out, "+ configuration undeclared/G/app") {
			t.Errorf("the provider's namespace was not searched:\n%s", out)
		}
		theirs.unpublish("app&tenant=undeclared")
		theirs.instance("DELETE", "web&namespaceId=undeclared", "127.0.0.5", "")
		sh.Must("compare --switch-off " + source + fast)
	})
}

func TestSwitchOff_FindsConfigsInNamespacesThatOnlyRollcallLists(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("app", "1", "&tenant=undeclared")
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			return asNacos3(w, r) || responding("/namespace/list", http.StatusOK, "[]")(w, r)
		}))
		sh := ours.shell(t)
		if out := sh.Must("compare --switch-off " + source + fast); !strings.Contains(out, "does not list namespaces without a record") {
			t.Errorf("the verdict does not say what it cannot see:\n%s", out)
		}
		ours.instance("POST", "web&namespaceId=undeclared", "127.0.0.5", lasting) // the application has moved
		if r := sh.Exec("compare --switch-off " + source + fast); r.Code != cli.ExitDiffers || !strings.Contains(r.Stdout, "undeclared/G/app") {
			t.Errorf("%+v", r)
		}
		sh.Must("import --configs " + source)
		ours.awaitContents("1", "app&tenant=undeclared")
		sh.Must("compare --switch-off " + source + fast)
	})
}

func TestSwitchOff_NamesASubscriberWithItsOwnService(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		ours.instance("POST", "web", "127.0.0.1", lasting)
		ours.instance("POST", "web-api", "127.0.0.1", lasting)
		bySubstring := responding("/subscribers", 200, `{"count":1,"subscribers":[{"ip":"127.0.0.9","serviceName":"DEFAULT_GROUP@@web-api"}]}`)
		source := theirs.front(func(w http.ResponseWriter, r *http.Request) bool { return bySubstring(w, r) || asIdleNacos2(w, r) })
		if v := verdictOf(ours.shell(t), sourceURL(source)+fast); len(v.Users) != 1 || v.Users[0].Uses != "public/DEFAULT_GROUP@@web-api" {
			t.Errorf("%+v", v.Users)
		}
	})
}
