package grpcapi

import (
	"bytes"
	"context"
	"fmt"
	"unicode/utf8"
	"unsafe"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configs"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// smallBody holds the names of a service or configuration and a list of clusters, however they are
	// escaped. The caller of a larger body is authenticated before it is parsed.
	smallBody = 16 << 10
	// maxDepth bounds the nesting of a body.
	maxDepth = 64
)

// largeType is a type of message whose body may exceed smallBody.
type largeType struct {
	maxBody int
	writes  bool
}

var largeTypes = map[string]largeType{
	message.TypeConnectionSetup:    {maxBody: 64 << 10},
	message.TypeInstance:           {maxBody: 256 << 10, writes: true},
	message.TypePersistentInstance: {maxBody: 256 << 10, writes: true},
	message.TypeBatchInstance:      {maxBody: transport.MaxMessage, writes: true},
	message.TypeFuzzyWatch:         {maxBody: transport.MaxMessage},
	configmsg.TypePublish:          {maxBody: configs.MaxPublish, writes: true},
	configmsg.TypeListen:           {maxBody: transport.MaxMessage},
	configmsg.TypeFuzzyWatch:       {maxBody: transport.MaxMessage},
	typeReleaseServer:              {maxBody: config.MaxWrite, writes: true},
	typeReleaseAgent:               {maxBody: config.MaxWrite, writes: true},
	typeAgentEndpoints:             {maxBody: 1 << 20, writes: true},
}

// maxMessage bounds what a client may send.
func (s *Server) maxMessage() int {
	if s.configs == nil {
		return transport.MaxMessage
	}
	return configs.MaxPublish
}

// checkSize refuses a body that is longer than its type needs.
func checkSize(kind string, bytes int) error {
	if bytes <= smallBody {
		return nil
	}
	if limit := max(largeTypes[kind].maxBody, smallBody); bytes > limit {
		return registry.ErrInvalid.Because("the message is larger than the limit of " + humanize.IBytes(uint64(limit)))
	}
	return nil
}

// reserveParsed checks the shape of a body, and reserves what decoding and serving it allocates.
func reserveParsed(ctx context.Context, p *payload.Payload, loan *inflight.Loan) error {
	small := len(p.Body) <= wire.Small
	if small && bytes.Count(p.Body, []byte("{"))+bytes.Count(p.Body, []byte("[")) <= maxDepth {
		return nil
	}
	shape := jsonscan.Measure(unsafe.String(&p.Body[0], len(p.Body))) // which keeps nothing
	switch {
	case shape.Depth > maxDepth:
		return registry.ErrInvalid.Because(fmt.Sprintf("request body: nested deeper than the limit of %d", maxDepth))
	case shape.LongestArray > registry.MaxPublish:
		return registry.ErrInvalid.Because(fmt.Sprintf("request body: a list has %d elements, the limit is %d", shape.LongestArray, registry.MaxPublish))
	case small:
		return nil
	}
	cost := namingCost
	if configmsg.IsRequest(p.Type) {
		cost = configCost
	}
	needed := cost(p, shape) + int64(shape.ErrorBytes())
	if isAI(p.Type) { // a specification is checked, completed and copied into the log and the state
		needed += 12 * int64(len(p.Body))
	}
	if p.Type == message.TypeConnectionSetup { // its labels are sorted too
		needed += 100 * int64(shape.Members)
	}
	return loan.Wait(ctx, needed)
}

// namingCost is that of encoding/json, in bytes. A text with escapes gets a decoder of its own, and a
// byte that is not UTF-8 becomes three in a buffer that doubles.
func namingCost(p *payload.Payload, s jsonscan.Shape) int64 {
	const element, member, decoder = 800, 224, 256
	size, values, members, escaped := int64(len(p.Body)), int64(s.Values), int64(s.Members), int64(s.EscapedBytes)
	cost := 3*size + element*max(values-members, 0) + member*members
	if !utf8.Valid(p.Body) {
		return cost + 10*size + decoder*values
	}
	return cost + escaped + decoder*min(values, escaped/2)
}

// configCost is that of configmsg.Decode and of the log entry or the response, in bytes. Names of members
// are unescaped once for each level above them.
func configCost(p *payload.Payload, s jsonscan.Shape) int64 {
	const element, member, entry = 1400, 64, 3
	size, members := int64(len(p.Body)), int64(s.Members)
	cost := element*max(int64(s.Values)-members, 0) + member*members + 2*int64(min(s.Depth, 3))*int64(s.EscapedBytes)
	if !utf8.Valid(p.Body) {
		cost, size = 2*cost+10*size, 2*size
	}
	if p.Type == configmsg.TypePublish {
		return cost + entry*min(size, config.MaxContent+1<<20)
	}
	return cost + 3*size
}
