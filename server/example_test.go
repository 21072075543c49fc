package server_test

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/server"
)

// This program embeds one node, which serves until a signal comes or the node fails.
func Example() {
	ctx, stopSignals := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stopSignals()

	opts := server.DefaultOptions()
	opts.DataDir = "registry-data"
	opts.HTTPAddr = "127.0.0.1:8848"
	opts.PeerAddr = "127.0.0.1:7848"
	opts.Fatal = os.Exit
	node, err := server.New(opts)
	if err != nil {
		log.Fatal(err)
	}

	err = node.Start(ctx)
	if err == nil {
		log.Println("listening on", node.HTTPAddr())
		err = node.Wait(ctx)
	}

	// Stop is needed after a failed Start too. It gets a context of its own, because a signal has ended ctx.
	stopCtx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	err = errors.Join(err, node.Stop(stopCtx))
	if err != nil {
		log.Fatal(err)
	}
}
