package main

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// systemdPoll is the time between two looks at the node.
const systemdPoll = 200 * time.Millisecond

// notifySystemd reports READY, as sd_notify(3) describes, once ready returns nil. Until then it keeps the reason in the
// status line of `systemctl status`. It does not block, and does nothing without
// $NOTIFY_SOCKET. The returned function ends the reports, waits for that, and reports STOPPING.
func notifySystemd(ready func() error) (stopping func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var reporter sync.WaitGroup
	reporter.Go(func() { reportToSystemd(ctx, ready) })
	return func() {
		cancel()
		reporter.Wait()
		_, _ = daemon.SdNotify(false, daemon.SdNotifyStopping) // the node stops whether it is heard or not
	}
}

func reportToSystemd(ctx context.Context, ready func() error) {
	ticker := time.NewTicker(systemdPoll)
	defer ticker.Stop()
	for last := ""; ctx.Err() == nil; {
		message := daemon.SdNotifyReady + "\nSTATUS=ready"
		if err := ready(); err != nil {
			message = "STATUS=" + strings.ReplaceAll(err.Error(), "\n", " ")
		}
		if message != last {
			switch sent, err := daemon.SdNotify(false, message); {
			case sent:
				last = message
			case err == nil: // no service manager; after an error the next look tries again
				return
			}
		}
		select {
		case <-ticker.C:
		case <-ctx.Done():
		}
	}
}
