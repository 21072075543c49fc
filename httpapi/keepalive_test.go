package httpapi

import (
	"crypto/tls"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

func TestOneUse_IsForJavaWithoutTLSAndBoundedForEachAddress(t *testing.T) {
	peers := false
	u, now := newOneUse(func() bool { return peers }), time.Now()
	advised := func(change func(*http.Request)) bool {
		c, _ := gin.CreateTestContext(httptest.NewRecorder())
		c.Request = httptest.NewRequest(http.MethodPut, "/nacos/v1/ns/instance/beat", nil)
		c.Request.Header.Set("User-Agent", "Nacos-Java-Client:v1.4.7")
		change(c.Request)
		u.advise(&request.Context{Gin: c, Start: now})
		return c.Writer.Header().Get("Keep-Alive") == "max=1" && c.Writer.Header().Get("Connection") == "keep-alive"
	}
	if advised(func(*http.Request) {}) {
		t.Error("advice on a lone node")
	}
	peers, now = true, now.Add(time.Second)
	if advised(func(r *http.Request) { r.TLS = new(tls.ConnectionState) }) || advised(func(r *http.Request) { r.Header.Set("User-Agent", "Nacos-Go-Client:v1.1.6") }) {
		t.Error("advice over TLS, or for Go")
	}
	for _, want := range []int{2 * advicePerSecond, advicePerSecond} {
		got := 0
		for port := range 500 {
			if advised(func(r *http.Request) { r.RemoteAddr = "10.0.0.1:" + strconv.Itoa(1000+port) }) {
				got++
			}
		}
		if now = now.Add(time.Second); got != want {
			t.Errorf("one address was advised %d times in a second, want %d", got, want)
		}
	}
}
