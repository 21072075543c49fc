// Package devnode holds what serve --dev adds to an ordinary node: a temporary data directory, a first run that
// fills it out of the clients' sight, and a choice of ports.
package devnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/server"
)

// nodeTimeout bounds each wait for a node that is alone, which only a stalled disk can hold up.
const nodeTimeout = time.Minute

// Prepare founds the cluster in o.DataDir, calls fill with its HTTP address, and stops it. That address is a
// random port of loopback, so the node that clients then find has all data and features from its first response.
func Prepare(ctx context.Context, o server.Options, fill func(address string) error) (err error) {
	first := server.DefaultOptions()
	first.NodeID, first.DataDir, first.LogStore, first.PeerAddr, first.Advertise = o.NodeID, o.DataDir, o.LogStore, o.PeerAddr, o.Advertise
	first.StateBudget, first.RequestMemory, first.Version, first.Fatal = o.StateBudget, o.RequestMemory, o.Version, o.Fatal
	first.HTTPAddr, first.PushAddr, first.GRPCAddr, first.Audit.Path = "127.0.0.1:0", "127.0.0.1:0", "off", "off"
	first.LogLevel, first.LogFormat = "error", o.LogFormat
	first.AuthAdminPasswordFile, first.AuthMinPasswordLength, first.Stdout = o.AuthAdminPasswordFile, o.AuthMinPasswordLength, o.Stdout
	node, err := server.New(first)
	if err != nil {
		return err
	}
	defer func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), nodeTimeout)
		defer cancel()
		err = errors.Join(err, node.Stop(stopping))
	}()
	if err := node.Start(ctx); err != nil {
		return err
	}
	if err := AwaitFeatures(ctx, node); err != nil {
		return err
	}
	if o.AuthOff { // this run is on loopback, and so has not said that
		if _, err := node.Raft().Propose(ctx, command.AuthModeSet{Mode: account.AuthOff}); err != nil {
			return err
		}
	}
	return fill(node.HTTPAddr())
}

// AwaitFeatures waits until a node that is alone is ready and has all features.
func AwaitFeatures(ctx context.Context, node *server.Node) error {
	ctx, cancel := context.WithTimeout(ctx, nodeTimeout)
	defer cancel()
	for node.Started() != nil || node.State().FeatureLevel() != fsm.Level {
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the node to start: %w", ctx.Err())
		case <-time.After(2 * time.Millisecond):
		}
	}
	return nil
}
