package main

import (
	"crypto/rand"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestNotifySystemd_ReadyComesWhenTheNodeIs(t *testing.T) {
	socket := "@" + rand.Text()
	manager, err := net.ListenPacket("unixgram", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	t.Setenv("NOTIFY_SOCKET", socket)
	expect := func(want string) {
		t.Helper()
		buffer := make([]byte, 256)
		_ = manager.SetReadDeadline(time.Now().Add(wait.Patience))
		if n, _, err := manager.ReadFrom(buffer); string(buffer[:n]) != want {
			t.Errorf("got %q (%v), want %q", buffer[:n], err, want)
		}
	}
	var ready atomic.Bool
	stopping := notifySystemd(func() error {
		if ready.Load() {
			return nil
		}
		return errors.New("no leader\nREADY=1")
	})
	expect("STATUS=no leader READY=1")
	ready.Store(true)
	expect("READY=1\nSTATUS=ready")
	stopping()
	expect("STOPPING=1")
}
