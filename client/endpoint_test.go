package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestEndpoint_ServersFollowTheList(t *testing.T) {
	var list atomic.Pointer[string]
	var asked atomic.Int64
	endpoint := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.RequestURI != "/nacos/serverlist?namespace=public" || r.Header.Get("Authorization") != "" {
			t.Errorf("asked for %s with %v", r.RequestURI, r.Header)
		}
		if asked.Add(1); list.Load() == nil {
			http.NotFound(w, r)
			return
		}
		fmt.Fprint(w, *list.Load())
	}))
	t.Cleanup(endpoint.Close)
	first, second := startFake(t), startFake(t)
	second.Put(up(81, 1))
	c := newClient(t, func(o *client.Options) {
		o.Endpoint, o.EndpointInterval = endpoint.Listener.Addr().String(), 20*time.Millisecond
		o.Protocol, o.Token, o.Timeout, o.AttemptTimeout = client.Auto, "secret", time.Minute, time.Minute
	})
	_, err := c.ServerStatus(t.Context())
	if !errors.Is(err, client.ErrUnavailable) || !strings.Contains(err.Error(), "404") {
		t.Errorf("without a list: %v", err)
	}
	for _, step := range []struct {
		list     string
		services int
	}{
		{"# nodes\r\n" + strings.TrimPrefix(first.URL(), "http://") + "\r\n \r\n", 0},
		{second.URL(), 1},
		{"", 1}, {"<html>", 1}, {first.URL() + "\nhost:port", 1}, {strings.Repeat(first.URL()+"\n", 1000), 1},
	} {
		list.Store(&step.list)
		before := asked.Load()
		wait.Until(t, "the list was read", func() bool { return asked.Load() >= before+2 })
		for range 2 {
			if names, err := c.ServiceNames(t.Context(), ""); err != nil || len(names) != step.services {
				t.Errorf("after %.50q: %v, %v", step.list, names, err)
			}
		}
	}
}

func TestOptions_ContradictionsAreRefusedWithoutSecrets(t *testing.T) {
	for _, bad := range []struct {
		field string
		client.Options
	}{
		{"Protocol", client.Options{Protocol: "udp"}},
		{"Endpoint", client.Options{Endpoint: "ftp://host"}},
		{"EndpointInterval", client.Options{EndpointInterval: 30}},
		{"AccessKey", client.Options{SecretKey: "hidden"}},
		{"AccessKey", client.Options{AccessKey: "a", SecretKey: "hidden", Username: "u"}},
		{"Token", client.Options{Token: "hidden", Username: "u"}},
		{"Token", client.Options{Token: "hidden\n"}},
	} {
		bad.Servers = []string{"host"}
		_, err := client.New(bad.Options)
		e, ok := errors.AsType[*client.InvalidError](err)
		if !ok || e.Field != bad.field || strings.Contains(e.Error(), "hidden") {
			t.Errorf("%s: %v", bad.field, err)
		}
	}
}
