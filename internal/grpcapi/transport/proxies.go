package transport

import (
	"context"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

// forwardingHeaders are added by proxies that read HTTP/2, and by no SDK.
var forwardingHeaders = []string{"x-forwarded-for", "x-forwarded-proto", "x-real-ip", "forwarded", "via"}

// hintAtCallProxy logs a hint if the stream of ctx came through a proxy that reads its headers.
func hintAtCallProxy(ctx context.Context, headers metadata.MD, hints *proxyhint.Log) {
	for _, name := range forwardingHeaders {
		if len(headers[name]) > 0 {
			if from, known := peer.FromContext(ctx); known {
				hints.Warn(proxyhint.CallProxy, from.Addr)
			}
			return
		}
	}
}
