// Package systemd tells the service manager how a node is doing, as sd_notify(3) describes.
package systemd

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// pollInterval is the time between two looks at the node.
const pollInterval = 200 * time.Millisecond

// Notify reports READY once ready returns nil, and keeps the status line of `systemctl status`
// up to date with the reason why it does not. It does not block, and does nothing without
// $NOTIFY_SOCKET. The returned function ends the reports, waits for that, and reports STOPPING.
func Notify(ready func() error) (stopping func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var reporter sync.WaitGroup
	reporter.Go(func() { report(ctx, ready) })
	return func() {
		cancel()
		reporter.Wait()
		_, _ = daemon.SdNotify(false, daemon.SdNotifyStopping) // the node stops whether it is heard or not
	}
}

func report(ctx context.Context, ready func() error) {
	ticker := time.NewTicker(pollInterval)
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
