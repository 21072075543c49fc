package api

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

func TestAddress_OwnPathsAreDroppedAndAProxysPrefixStays(t *testing.T) {
	for typed, prefix := range map[string]string{
		"/nacos": "", "/ui/": "", "/ui/#/services": "", "/nacos/v1/ns": "", "/api/v1": "", " \n": "",
		"/registry": "/registry", "/registry/ui/": "/registry", "/nacos/": "/nacos", "/nacos/ui": "/nacos", "/uix": "/uix",
	} {
		writes := make(chan string, 8)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method != http.MethodGet:
				writes <- r.URL.Path + " " + r.Header.Get("Authorization")
				_, _ = w.Write([]byte(`{}`))
			case r.URL.Path == prefix+"/api/v1/whoami":
				_, _ = w.Write([]byte(`{"auth":true}`))
			default:
				_, _ = w.Write([]byte("<html>"))
			}
		}))
		c, err := New(Config{Addrs: []string{node.URL + typed}, Token: "\ufeffsecret\r\n", Timeout: time.Minute})
		if err == nil {
			err = c.Do(t.Context(), Request{Method: http.MethodPut, Path: Path("service")}, new(any))
		}
		node.Close()
		if err != nil || len(writes) != 1 {
			t.Fatalf("%q: %d writes, %v", typed, len(writes), err)
		}
		if got := <-writes; got != prefix+"/api/v1/service Bearer secret" {
			t.Errorf("%q: %s", typed, got)
		}
	}
}
