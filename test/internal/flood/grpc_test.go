package flood

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"regexp"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

func grpcShapes() []shape {
	const almostMax, service = 10<<20 - 100<<10, `"namespace":"flood","serviceName":"huge",`
	const key = `"tenant":"flood","group":"written","dataId":"grpc",`
	once := func(kind, format string, args ...any) calls {
		return calls{messages: []message{messagef(kind, format, args...)}}
	}
	holding := func(n int, item func(i int) message) (c calls) {
		for i := range n {
			c.messages = append(c.messages, item(i))
		}
		c.hold = true
		return c
	}
	batching := func(instances string) calls {
		return once("BatchInstanceRequest", `{%s"type":"batchRegisterInstance","instances":[%s]}`, service, instances)
	}
	publishing := func(content string) calls { return once("ConfigPublishRequest", `{%s"content":"%s"}`, key, content) }
	random := rand.New(rand.NewPCG(2, 2))
	elements, escapes := batching(repeated("{}", almostMax)), publishing(strings.Repeat(`\u0001`, maxContent))
	listens := joined(10_000, func(i int) string {
		return fmt.Sprintf(`{"tenant":"flood","group":"listened","dataId":"absent%d","md5":""}`, i)
	})
	filter, known := repeated("cluster", 1000), joined(10_000, func(i int) string { return fmt.Sprintf(`"%0200d+small0+flood"`, i) })
	return []shape{
		{"grpc-elements", oneOf{elements, once("ConfigBatchListenRequest", `{"configListenContexts":[%s]}`, repeated("{}", almostMax)),
			once("NamingFuzzyWatchRequest", `{"receivedGroupKeys":[%s]}`, repeated(`""`, almostMax))}},
		{"grpc-members", once("InstanceRequest", `{%s"type":"registerInstance","instance":{"ip":"10.3.0.1","port":80,"metadata":{%s}}}`, service, members(almostMax/11))},
		{"grpc-nesting", oneOf{once("InstanceRequest", `{%s"x":[%s]}`, service, nested(almostMax)), once("ConfigQueryRequest", `{%s"x":[%s]}`, key, nested(almostMax))}},
		{"grpc-utf8", oneOf{publishing(strings.Repeat("\xe9", 12<<20)), once("ServiceQueryRequest", `{%s"cluster":"%s"}`, service, strings.Repeat("\xe9", almostMax))}},
		{"grpc-publish", oneOf{publishing(noise(random, maxContent)), publishing(noise(random, maxContent)), escapes}},
		{"grpc-incomplete", oneOf{incomplete(elements.messages[0]), incomplete(escapes.messages[0])}},
		{"grpc-batch", oneOf{
			holding(4, func(i int) message { return batch(fmt.Sprint("batch", i), 10_000, "{}") }),
			holding(4, func(i int) message { return batch(fmt.Sprint("heavy", i), 60, `{"a":"`+noise(random, 16_000)+`"}`) }),
		}},
		{"grpc-listen", holding(1, func(int) message {
			return messagef("ConfigBatchListenRequest", `{"listen":true,"configListenContexts":[%s]}`, listens)
		})},
		{"grpc-subscribe", oneOf{
			holding(10_000, func(i int) message {
				return messagef("SubscribeServiceRequest", `{"namespace":"flood","serviceName":"%0400d","clusters":%q,"subscribe":true}`, i, filter)
			}),
			holding(50, func(i int) message {
				return messagef("SubscribeServiceRequest", `{"namespace":"flood","serviceName":"full%d","clusters":"DEFAULT,c%d","subscribe":true}`, i%10, i)
			}),
		}},
		{"grpc-fuzzy", oneOf{
			holding(20, func(i int) message {
				return messagef("ConfigFuzzyWatchRequest", `{"groupKeyPattern":"flood>>small%d>>*","watchType":"WATCH","initializing":true,"receivedGroupKeys":[%s]}`, i, known)
			}),
			holding(20, func(i int) message {
				return messagef("NamingFuzzyWatchRequest", `{"namespace":"flood","groupKeyPattern":"flood>>*>>full%d*","watchType":"WATCH","initializing":true,"receivedGroupKeys":[%s]}`, i, known)
			}),
		}},
		{"grpc-unread", oneOf{
			unreceived(messagef("ConfigQueryRequest", `{"tenant":"flood","group":"large","dataId":"c2"}`)),
			unreceived(messagef("ServiceQueryRequest", `{"namespace":"flood","serviceName":"full1"}`)),
		}},
	}
}

func batch(service string, size int, metadata string) message {
	instances := joined(size, func(i int) string {
		return fmt.Sprintf(`{"ip":"10.4.%d.%d","port":80,"metadata":%s}`, i/250, i%250+1, metadata)
	})
	return messagef("BatchInstanceRequest", `{"namespace":"flood","serviceName":%q,"type":"batchRegisterInstance","instances":[%s]}`, service, instances)
}

var errorCode = regexp.MustCompile(`"errorCode":(-?\d+)`)

func outcomeOf(ctx context.Context, err error) string {
	refused, responded := errors.AsType[refusal](err)
	if code := errorCode.FindSubmatch(refused.body); responded && code != nil {
		return string(code[1])
	} else if err != nil {
		return unlessEnded(ctx, status.Code(err).String())
	}
	return "200"
}

// calls sends messages until one is refused. With hold it keeps what it got, and reads no push.
type calls struct {
	messages []message
	hold     bool
}

func (c calls) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	return c.over(ctx, n, token, dialPlainly)
}

func (c calls) over(ctx context.Context, n *nodes.Node, token string, dial dialer) string {
	l, err := openLink(ctx, n, token, dial)
	if err != nil {
		return outcomeOf(ctx, err)
	}
	defer l.close()
	taken := 0
	for ; taken < len(c.messages); taken++ {
		if _, err = l.call(ctx, c.messages[taken]); err != nil {
			break
		}
	}
	outcome := outcomeOf(ctx, err)
	if c.hold && taken > 0 {
		<-ctx.Done()
	}
	return outcome
}

// incomplete is a message whose end never leaves.
type incomplete message

func (m incomplete) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	return calls{messages: []message{message(m)}}.over(ctx, n, token, func(dialing context.Context, address string) (net.Conn, error) {
		conn, err := dialPlainly(dialing, address)
		return &stalling{conn, len(m.body) - 64<<10}, err
	})
}

// stalling is a connection that drops what is written after so many bytes.
type stalling struct {
	net.Conn
	left int
}

func (s *stalling) Write(p []byte) (int, error) {
	n := min(len(p), s.left)
	s.left -= n
	_, err := s.Conn.Write(p[:n])
	return len(p), err
}

// unreceived is a call that is made many times at once. Only the first response is read.
type unreceived message

func (m unreceived) send(ctx context.Context, n *nodes.Node, token string, _ *rand.Rand) string {
	l, err := openLink(ctx, n, token, dialPlainly)
	if err != nil {
		return outcomeOf(ctx, err)
	}
	defer l.close()
	if _, err := l.call(ctx, message(m)); err != nil {
		return outcomeOf(ctx, err)
	}
	for range 50 {
		stream, err := l.conn.NewStream(ctx, &grpc.StreamDesc{}, payload.MethodRequest)
		if err == nil {
			err = stream.SendMsg(l.payload(message(m)))
		}
		if err != nil {
			return outcomeOf(ctx, err)
		}
	}
	<-ctx.Done()
	return held
}
