package nacos

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// handlers is a transport without a network, so that tests can run on a fake clock.
type handlers http.HandlerFunc

func (h handlers) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	return w.Result(), nil
}

func served(e edition, h handlers) *Client {
	c := New(Config{Bases: []string{"http://a", "http://b"}, Rate: 1e6})
	c.edition, c.http.Transport = e, h
	return c
}

func TestParseURL(t *testing.T) {
	for text, want := range map[string]string{
		"nacos://n1":                     " [http://n1:8848/nacos]",
		"nacos+https://a@b@n1:1,[::1]/x": "a@b [https://n1:1/x https://[::1]:8848/x]",
		"nacos://n1/":                    " [http://n1:8848]",
	} {
		if cfg, err := ParseURL(text); err != nil || fmt.Sprint(cfg.User, " ", cfg.Bases) != want {
			t.Errorf("%s: %+v, %v", text, cfg, err)
		}
	}
	for _, text := range []string{
		"n1", "http://n1", "nacos://", "nacos://n1,", "nacos://n1:x", "nacos://u:secret@n1", "u:secret@n1",
		"nacos://n1?username=u&password=secret", "nacos://u:secret",
	} {
		if _, err := ParseURL(text); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestGetAll_SkipsNothingWhenTheListShifts(t *testing.T) {
	for _, limit := range []int{100, pageSize, maxItems} {
		var items []int
		for i := range 1200 {
			items = append(items, i)
		}
		c := served(nacos2, func(w http.ResponseWriter, r *http.Request) {
			number, _ := strconv.Atoi(r.FormValue("pageNo"))
			size, _ := strconv.Atoi(r.FormValue("pageSize"))
			pages := slices.Collect(slices.Chunk(items, min(size, limit)))
			fmt.Fprint(w, encode(map[string]any{"count": len(items), "list": pages[number-1]}))
			if items[0] < 2 {
				items = items[1:]
			}
		})
		got, err := getAll[int](t.Context(), c, "/list", nil)
		if err != nil || !slices.Equal(got[slices.Index(got, 2):], items) {
			t.Errorf("pages of %d: %d items, %v", limit, len(got), err)
		}
	}
}

func TestRead_NonsenseIsNotAnEmptyRegistry(t *testing.T) {
	for body, status := range map[string]int{
		"{}": 200, "<html>": 200, `{"code":500,"data":{"count":0}}`: 200, `{"count":3}`: 200,
		"404 page not found": 404, "server is STARTINGnow": 503,
	} {
		c := served(nacos2, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) })
		if _, err := c.Read(t.Context(), []string{"public"}); err == nil {
			t.Errorf("accepted %d %s", status, body)
		}
	}
}

func TestRead_RefusedServiceIsUnread(t *testing.T) {
	c := served(nacos2, func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("serviceName") == "G@@secret" {
			w.WriteHeader(http.StatusForbidden)
		}
		fmt.Fprint(w, `{"count":2,"serviceList":[{"name":"secret","groupName":"G"},{"name":"open","groupName":"G"}]}`)
	})
	s, err := c.Read(t.Context(), []string{"n"})
	secret := apiv1.ServiceKey{Namespace: "n", Group: "G", Service: "secret"}
	if err != nil || len(s.Unread) != 1 || s.Unread[secret] == nil {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestLogin_RenewsTheTokenOnAnyNode(t *testing.T) {
	token := "first"
	c := served(0, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Host == "a":
			w.WriteHeader(http.StatusServiceUnavailable)
		case strings.HasPrefix(r.URL.Path, "/v1"):
			w.WriteHeader(http.StatusGone)
		case r.URL.Path == "/v3/auth/user/login" && r.PostFormValue("password") == "secret":
			fmt.Fprintf(w, `{"accessToken":%q}`, token)
		case r.Header.Get("Authorization") != "Bearer "+token:
			w.WriteHeader(http.StatusForbidden)
		default:
			fmt.Fprint(w, `{"code":0,"data":{"version":"3.0.3","totalCount":1,"pageItems":[{"username":"ann"}]}}`)
		}
	})
	for _, c.cfg.User = range []string{"", "ann"} {
		if err := c.Connect(t.Context()); !IsDenied(err) {
			t.Errorf("user %q without the password: %v", c.cfg.User, err)
		}
	}
	c.cfg.Password = "secret"
	if err := c.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	token = "second"
	if users, err := c.Users(t.Context()); err != nil || len(users) != 1 || users[0].Name != "ann" {
		t.Errorf("%v, %v", users, err)
	}
}

func TestRate_LimitsReadsButNotBeats(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, start := New(Config{Bases: []string{"http://a"}, Rate: 2}), time.Now()
		c.http.Transport = handlers(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") })
		for range api.Workers + 20 {
			_, err := c.Discover(t.Context(), apiv1.ServiceKey{})
			if err := cmp.Or(err, c.Beat(t.Context(), plan.Instance{})); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(start); took != 10*time.Second {
			t.Errorf("took %s of the fake clock", took)
		}
	})
}

func TestApply_FailedWriteGoesToNoOtherNode(t *testing.T) {
	writes := 0
	c := served(nacos2, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			writes++
			w.WriteHeader(http.StatusGatewayTimeout)
		}
		fmt.Fprint(w, "{}")
	})
	_, err := c.Apply(t.Context(), plan.Change{Action: plan.Create})
	if !errors.Is(err, ErrUnavailable) || writes != 1 {
		t.Errorf("%d writes, %v", writes, err)
	}
}
