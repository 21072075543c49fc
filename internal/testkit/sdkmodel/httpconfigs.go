package sdkmodel

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

const (
	configsPath  = "/nacos/v1/cs/configs"
	listenerPath = configsPath + "/listener"
	// readConnectTimeout replaces connectTimeout for a read.
	readConnectTimeout = time.Second
	// A node may hold a poll for longPoll. The client waits half as long again, and pauses after a failure.
	longPoll, longPollPenalty = 30 * time.Second, 2 * time.Second
	// firstPollAfter is the period of the task that starts the polls.
	firstPollAfter = 10 * time.Millisecond
)

// httpConfigs is the Configuration of Java1.
type httpConfigs struct {
	*httpClient
	watches watches
	limiter limiter
	polled  atomic.Pointer[int] // the node that has the long poll

	state   sync.Mutex // guards what follows
	order   nodeOrder
	current int // the node that last responded, or the first of a new round
}

func startHTTPConfigs(o Options) *httpConfigs {
	c := &httpConfigs{httpClient: newHTTPClient(o), order: newNodeOrder(len(o.Nodes), o.Seed, true)}
	c.current = c.order.take()
	return c
}

// Read implements Configuration.
func (c *httpConfigs) Read(group, dataID string) (string, error) {
	body, err := c.request(httpRequest{method: http.MethodGet, path: configsPath, query: c.params(group, dataID, url.Values{}),
		header: configHeader(), connect: readConnectTimeout, answer: configTimeout})
	if statusOf(err) == http.StatusNotFound {
		return "", nil
	}
	return string(body), err
}

// Publish implements Configuration.
func (c *httpConfigs) Publish(group, dataID, content string) error {
	_, err := c.request(httpRequest{method: http.MethodPost, path: configsPath, form: c.params(group, dataID, url.Values{"content": {content}, "type": {"text"}}),
		header: configHeader(), connect: connectTimeout, answer: configTimeout})
	return err
}

func (c *httpConfigs) params(group, dataID string, more url.Values) url.Values {
	more["group"], more["dataId"] = []string{group}, []string{dataID}
	if c.Namespace != "" {
		more.Set("tenant", c.Namespace)
	}
	return more
}

// configHeader has the JDK's User-Agent, since the SDK sets none.
func configHeader() http.Header {
	return http.Header{"User-Agent": {"Java/1.8.0"}, "Client-Version": {"1.4.7"}, "Client-Appname": {"unknown"}, "Exconfiginfo": {"true"},
		"Accept-Charset": {"UTF-8"}, "Accept-Encoding": {"gzip"}}
}

// request begins at the current node. While its timeout lasts, it goes on to the next one after
// a failure to connect, a timeout, or a status of 500, 502 or 503.
func (c *httpConfigs) request(r httpRequest) (body []byte, err error) {
	c.state.Lock()
	node := c.current
	c.state.Unlock()
	for end := time.Now().Add(r.answer); ; {
		if err = c.limiter.await(c.ctx, c.Nodes[node]+r.path+r.query.Encode()+r.form.Encode()); err != nil {
			return nil, err
		}
		body, err = c.ask(node, r)
		if responded(err) {
			c.state.Lock()
			defer c.state.Unlock()
			c.current = node
			return body, err
		}
		if statusOf(err) == 0 && !errors.Is(err, errUnreached) && !errors.Is(err, light.ErrTimeout) {
			return nil, err
		}
		if node = c.nextNode(); !time.Now().Before(end) {
			return nil, err
		}
	}
}

func (c *httpConfigs) ask(node int, r httpRequest) ([]byte, error) {
	if r.path == listenerPath {
		c.polled.Store(&node)
		defer c.polled.Store(nil)
	}
	return c.do(c.Nodes[node], r)
}

// Listening implements Configuration.
func (c *httpConfigs) Listening() (node int, ok bool) {
	if polled := c.polled.Load(); polled != nil {
		return *polled, true
	}
	return 0, false
}

func responded(err error) bool {
	switch statusOf(err) {
	case 0, http.StatusInternalServerError, http.StatusBadGateway, http.StatusServiceUnavailable:
		return err == nil
	}
	return true
}

func (c *httpConfigs) nextNode() int {
	c.state.Lock()
	defer c.state.Unlock()
	newRound := c.order.next == 0
	node := c.order.take()
	if newRound {
		c.current = node
	}
	return node
}

// Listen implements Configuration. A poll under way is not ended for a new listener.
func (c *httpConfigs) Listen(group, dataID string, changed func(content string)) {
	c.watches.mu.Lock()
	defer c.watches.mu.Unlock()
	if len(c.watches.all) == 0 {
		c.spawn(func() {
			for pause := firstPollAfter; clock.Sleep(c.ctx, pause); {
				pause = c.poll()
			}
		})
	}
	c.watches.add(configKey{group, dataID}, changed)
}

// poll returns the pause before the next one.
func (c *httpConfigs) poll() time.Duration {
	var probe strings.Builder
	header, end := configHeader(), "\x01"
	if c.Namespace != "" {
		end = "\x02" + c.Namespace + end
	}
	header.Set("Long-Pulling-Timeout", strconv.FormatInt(longPoll.Milliseconds(), 10))
	polled := c.watches.each(func(w *watch) bool {
		fmt.Fprintf(&probe, "%s\x02%s\x02%s%s", w.DataID, w.Group, w.md5, end)
		if !w.synced {
			header.Set("Long-Pulling-Timeout-No-Hangup", "true")
		}
		return true
	})
	body, err := c.request(httpRequest{method: http.MethodPost, path: listenerPath, form: url.Values{"Listening-Configs": {probe.String()}},
		header: header, connect: connectTimeout, answer: longPoll * 3 / 2})
	if !responded(err) {
		return longPollPenalty
	}
	changed, _ := url.QueryUnescape(string(body)) // a damaged response names nothing
	contents := map[*watch]string{}
	for _, w := range polled {
		if strings.Contains("\x01"+changed, "\x01"+w.DataID+"\x02"+w.Group+end) {
			if content, err := c.Read(w.Group, w.DataID); err == nil {
				contents[w] = content
			}
		}
	}
	for _, w := range polled {
		c.watches.mu.Lock()
		w.synced = true
		c.watches.mu.Unlock()
		if content, found := contents[w]; found {
			c.watches.deliver(w, content)
		}
	}
	return 0
}
