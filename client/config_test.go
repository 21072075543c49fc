package client_test

import (
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

var shop = client.ConfigName{DataID: "shop.yaml"}

// states records what a watcher gets: the content, "absent", or "cached " and the content.
type states struct {
	mu   sync.Mutex
	seen []string
	stop func()
}

func watchConfig(t *testing.T, c *client.Client, name client.ConfigName) *states {
	t.Helper()
	s := &states{}
	var err error
	s.stop, err = c.WatchConfig(t.Context(), name, func(c client.Config) {
		s.mu.Lock()
		defer s.mu.Unlock()
		switch {
		case c.Absent:
			c.Content = "absent"
		case c.Cached:
			c.Content = "cached " + c.Content
		}
		s.seen = append(s.seen, c.Content)
	})
	must(t, err)
	return s
}

func (s *states) all() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.seen)
}

func (s *states) await(t *testing.T, want ...string) {
	t.Helper()
	wait.Until(t, fmt.Sprint("the states ", want), func() bool { return slices.Equal(s.all(), want) }, func() string { return fmt.Sprint(s.all()) })
}

func expectError(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

func cachedFiles(t *testing.T, dir string) []string {
	files, err := filepath.Glob(filepath.Join(dir, "*", "configs", "*"))
	must(t, err)
	return files
}

// proxyTo passes each request to the server that route names. It responds itself by naming none.
func proxyTo(t *testing.T, route func(http.ResponseWriter, *http.Request) string) string {
	transport := memnet.Client().Transport
	proxy := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if to, _ := url.Parse(route(w, r)); to.Host != "" {
			pass := httputil.NewSingleHostReverseProxy(to)
			pass.Transport = transport
			pass.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
			pass.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

// checkConfigs takes a configuration through its life, with a client that may read and write it.
func checkConfigs(t *testing.T, c *client.Client, name client.ConfigName) {
	ctx, odd := t.Context(), "\ufeffa: 1+1 & 100%\r\nb: 密码\x00\n"
	_, err := c.GetConfig(ctx, name)
	expectError(t, err, client.ErrAbsent)
	seen := watchConfig(t, c, name)
	must(t, c.SwapConfig(ctx, client.Config{Name: name, Content: odd, Type: "yaml"}))
	seen.await(t, "absent", odd)
	expectError(t, c.SwapConfig(ctx, client.Config{Name: name, Content: "created twice"}), client.ErrConflict)

	read, err := c.GetConfig(ctx, name)
	if err != nil || read.Content != odd || read.Type != "yaml" || read.Cached {
		t.Fatalf("read %+v, %v", read, err)
	}
	read.Content = "2"
	must(t, c.SwapConfig(ctx, read))
	expectError(t, c.SwapConfig(ctx, read), client.ErrConflict)
	seen.await(t, "absent", odd, "2")
	must(t, c.PublishConfig(ctx, client.Config{Name: name, Content: "3"}))
	seen.await(t, "absent", odd, "2", "3")
	must(t, c.DeleteConfig(ctx, name))
	seen.await(t, "absent", odd, "2", "3", "absent")
}

func TestConfig_WithTheFake(t *testing.T) {
	s := startFake(t)
	s.Login("ann", "secret")
	c := newClient(t, func(o *client.Options) { o.Username, o.Password = "ann", "secret" }, s.URL())
	checkConfigs(t, c, shop)
	must(t, c.Close(t.Context()))
	_, err := c.WatchConfig(t.Context(), shop, func(client.Config) {})
	expectError(t, err, client.ErrClosed)
}

func TestConfig_BadValuesAreRefusedBeforeSending(t *testing.T) {
	c := newClient(t, nil, startFake(t).URL())
	for want, config := range map[string]client.Config{
		"dataId":  {Name: client.ConfigName{DataID: "../a"}, Content: "x"},
		"group":   {Name: client.ConfigName{Group: strings.Repeat("g", 129), DataID: "a"}, Content: "x"},
		"blank":   {Name: shop, Content: " \n"},
		"UTF-8":   {Name: shop, Content: "\xff"},
		"plug-in": {Name: client.ConfigName{DataID: "cipher-aes-a"}, Content: "x"},
	} {
		if err := c.PublishConfig(t.Context(), config); !errors.As(err, new(*client.InvalidError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestConfig_OnlyAbsenceRemovesTheCachedCopy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, dir := startFake(t), t.TempDir()
		cached := func(o *client.Options) { o.CacheDir = dir }
		s.PutConfig("", shop.DataID, "1")
		_, err := newClient(t, cached, s.URL()).GetConfig(t.Context(), shop)
		must(t, err)
		info, err := os.Stat(cachedFiles(t, dir)[0])
		if must(t, err); info.Mode() != fs.FileMode(0o600) && runtime.GOOS != "windows" {
			t.Errorf("the file has mode %v", info.Mode())
		}

		c := newClient(t, cached, s.URL())
		for _, status := range []int{http.StatusServiceUnavailable, http.StatusNotFound, http.StatusOK} { // the last two from a proxy
			s.Fail(status)
			if got, err := c.GetConfig(t.Context(), shop); err != nil || got.Content != "1" || !got.Cached {
				t.Errorf("after a %d: %+v, %v", status, got, err)
			}
		}
		_, err = c.GetConfig(shortly(t), client.ConfigName{DataID: "SHOP.yaml"})
		expectError(t, err, client.ErrUnavailable)
		s.Fail(0)
		s.RemoveConfig("", shop.DataID)
		_, err = c.GetConfig(t.Context(), shop)
		if expectError(t, err, client.ErrAbsent); len(cachedFiles(t, dir)) != 0 {
			t.Error("the copy of an absent configuration stays")
		}
	})
}

func TestWatchConfig_StartsFromTheCache(t *testing.T) {
	s, dir := startFake(t), t.TempDir()
	cached := func(o *client.Options) { o.CacheDir = dir }
	before := newClient(t, cached, s.URL())
	names := []client.ConfigName{{DataID: "same"}, {DataID: "changed"}, {Group: "..", DataID: strings.Repeat(":", 256)}}
	for _, name := range names {
		s.PutConfig(name.Group, name.DataID, "1")
		watchConfig(t, before, name)
	}
	must(t, before.Close(t.Context()))

	s.Fail(http.StatusServiceUnavailable)
	c := newClient(t, cached, s.URL())
	same, changed, deleted := watchConfig(t, c, names[0]), watchConfig(t, c, names[1]), watchConfig(t, c, names[2])
	s.PutConfig("", "changed", "2")
	s.RemoveConfig(names[2].Group, names[2].DataID)
	s.Fail(0)
	same.await(t, "cached 1", "1")
	changed.await(t, "cached 1", "2")
	deleted.await(t, "cached 1", "absent")
	if files := cachedFiles(t, dir); len(files) != 2 {
		t.Errorf("the cache holds %v", files)
	}
}

func TestWatchConfig_ASlowWatcherGetsTheNewestAndHoldsUpNobody(t *testing.T) {
	s := startFake(t)
	c := newClient(t, nil, s.URL())
	s.PutConfig("", shop.DataID, "0")
	slow, release := make(chan string, 4), make(chan struct{})
	_, err := c.WatchConfig(t.Context(), shop, func(c client.Config) {
		if slow <- c.Content; c.Content == "1" {
			<-release
			panic("planted")
		}
	})
	must(t, err)
	quick, stopped := watchConfig(t, c, shop), watchConfig(t, c, shop)
	stopped.stop()
	s.PutConfig("", shop.DataID, "1")
	got := <-slow + <-slow
	quick.await(t, "0", "1")
	s.PutConfig("", shop.DataID, "2")
	quick.await(t, "0", "1", "2")
	s.PutConfig("", shop.DataID, "3")
	quick.await(t, "0", "1", "2", "3")
	close(release)
	if got += <-slow; got != "013" {
		t.Errorf("the slow watcher got %s", got)
	}
	stopped.await(t, "0")
}

func TestWatchConfig_AChangeBetweenReadAndListenArrives(t *testing.T) {
	s := startFake(t)
	s.PutConfig("", shop.DataID, "1")
	c := newClient(t, nil, proxyTo(t, func(_ http.ResponseWriter, r *http.Request) string {
		if strings.HasSuffix(r.URL.Path, "/listener") {
			s.PutConfig("", shop.DataID, "2")
		}
		return s.URL()
	}))
	watchConfig(t, c, shop).await(t, "1", "2")
}

func TestWatchConfig_ARevokedKeyDoesNotStopTheOthers(t *testing.T) {
	s := startFake(t)
	var revoked atomic.Bool
	c := newClient(t, nil, proxyTo(t, func(w http.ResponseWriter, r *http.Request) string {
		if request, _ := httputil.DumpRequest(r, true); revoked.Load() && strings.Contains(string(request), "secret.yaml") {
			w.WriteHeader(http.StatusForbidden)
			return ""
		}
		return s.URL()
	}))
	secret, open := watchConfig(t, c, client.ConfigName{DataID: "secret.yaml"}), watchConfig(t, c, shop)
	revoked.Store(true)
	s.PutConfig("", "secret.yaml", "1")
	s.PutConfig("", shop.DataID, "1")
	open.await(t, "absent", "1")
	s.PutConfig("", shop.DataID, "2")
	open.await(t, "absent", "1", "2")
	secret.await(t, "absent")
	revoked.Store(false)
	s.PutConfig("", shop.DataID, "3")
	secret.await(t, "absent", "1")
}

func TestSwapConfig_ALostResponseIsNoConflict(t *testing.T) {
	s := startFake(t)
	var requests atomic.Int32
	c := newClient(t, nil, proxyTo(t, func(w http.ResponseWriter, _ *http.Request) string {
		if requests.Add(1) > 1 {
			return s.URL()
		}
		s.PutConfig("", shop.DataID, "mine")
		w.WriteHeader(http.StatusGatewayTimeout)
		return ""
	}))
	err := c.SwapConfig(t.Context(), client.Config{Name: shop, Content: "mine"})
	if content, _ := s.Config("", shop.DataID); content != "mine" || errors.Is(err, client.ErrConflict) || !errors.Is(err, client.ErrUnavailable) {
		t.Errorf("got %v with the content %q", err, content)
	}
}
