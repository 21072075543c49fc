package restart

import (
	"context"
	"io"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestStop_AClientThatNeverFinishesItsRequestDoesNotFailIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, nil).Leader()
		conn, err := sockets.Dial(t.Context(), "tcp", m.Node.HTTPAddr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		io.WriteString(conn, "POST /nacos/v1/cs/configs HTTP/1.1\r\nHost: node\r\nContent-Length: 900000\r\n\r\ndataId=")
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second) // what serve allows
		defer cancel()
		if err := m.Node.Stop(ctx); err != nil {
			t.Fatal(err)
		}
		m.Start() // needs the stores closed
	})
}
