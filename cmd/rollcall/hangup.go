package main

import (
	"context"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/hashicorp/go-hclog"
)

// hangups are the SIGHUPs of a node's process.
type hangups struct {
	signals chan os.Signal
	// stop says that the node belongs to a terminal, and ends with it.
	stop bool
}

// catchHangups keeps SIGHUP from killing the process until it exits: a closing terminal and its shell each send
// one, and the second may come at any point of the stop.
func catchHangups() hangups {
	underNohup := signal.Ignored(syscall.SIGHUP) // Notify changes the answer
	h := hangups{signals: make(chan os.Signal, 1), stop: !underNohup && hasControllingTerminal()}
	signal.Notify(h.signals, syscall.SIGHUP)
	return h
}

// hasControllingTerminal does not go by the standard streams, which may be redirected.
func hasControllingTerminal() bool {
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	_ = terminal.Close()
	return true
}

// handle acts on each SIGHUP, also on one that came before, until end is called. running ends when the node should stop.
func (h hangups) handle(ctx context.Context, log hclog.Logger) (running context.Context, end func()) {
	running, cancel := context.WithCancel(ctx)
	var handling sync.WaitGroup
	handling.Go(func() {
		for {
			select {
			case <-running.Done():
				return
			case <-h.signals:
			}
			if h.stop {
				cancel()
				log.Info("stopping on SIGHUP, because the node was started from a terminal")
				return
			}
			log.Info("ignoring SIGHUP: settings are read only at the start, and the audit log is reopened without a signal")
		}
	})
	return running, func() {
		cancel()
		handling.Wait()
	}
}
