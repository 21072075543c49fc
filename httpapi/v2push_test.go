package httpapi_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

// Who asks for a list of the open API with a port is pushed what happens, as by v1.
func TestV2List_IsPushedChanges(t *testing.T) {
	c := cluster.Start(t, 1, nil)
	m := c.Leader()
	socket, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	m.MustRegister("svc", "10.0.0.1", 80)
	req, err := http.NewRequest(http.MethodGet, m.HTTP+"/nacos/v2/ns/instance/list?serviceName=svc&ip=127.0.0.1&port="+
		strconv.Itoa(socket.LocalAddr().(*net.UDPAddr).Port), nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("User-Agent", "Nacos-Java-Client:v1.4.7")
	resp, err := c.Client(10 * time.Second).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	if err := resp.Body.Close(); err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("list: %d, %v", resp.StatusCode, err)
	}
	m.MustRegister("svc", "10.0.0.2", 80)
	if err := socket.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	for packet := make([]byte, 64<<10); ; {
		n, _, err := socket.ReadFrom(packet)
		if err != nil {
			t.Fatalf("no push of the second instance: %v", err)
		}
		text := packet[:n]
		if zipped, err := gzip.NewReader(bytes.NewReader(text)); err == nil {
			if text, err = io.ReadAll(zipped); err != nil {
				t.Fatal(err)
			}
		}
		if strings.Contains(string(text), "10.0.0.2") {
			if !strings.Contains(string(text), `DEFAULT_GROUP@@svc`) {
				t.Errorf("pushed %s", text)
			}
			return
		}
	}
}
