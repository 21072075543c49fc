package sdkmodel

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	instancePath, groupPrefix = "/nacos/v1/ns/instance", "DEFAULT_GROUP@@"
	// namingAnswerTimeout is how long a node that has accepted a connection can hold up a heartbeat or a poll.
	namingAnswerTimeout = 50 * time.Second
	// singleNodeTries replaces the round of the nodes if there is only one.
	singleNodeTries = 3

	defaultBeatEvery, beatEveryKey = 5 * time.Second, "preserved.heart.beat.interval"
	codeNoInstance                 = 20404
)

// httpNaming is the Discovery of Java1.
type httpNaming struct {
	*httpClient
	udpPort int

	state      sync.Mutex // guards what follows
	random     *rand.Rand
	beats      map[beatKey]*Instance // a heartbeat goes on while its instance is the one here
	lightBeats bool
	lists      map[string]*polledList
}

type beatKey struct {
	service, ip string
	port        int
}

func startHTTPNaming(o Options) *httpNaming {
	n := &httpNaming{httpClient: newHTTPClient(o), random: rand.New(rand.NewPCG(uint64(o.Seed), 0)),
		beats: map[beatKey]*Instance{}, lists: map[string]*polledList{}}
	n.receivePushes()
	return n
}

// Register implements Discovery. The heartbeats begin before the call and go on after an error.
// An instance with another address does not replace this one.
func (n *httpNaming) Register(service string, in Instance) error {
	n.state.Lock()
	n.startBeats(service, in)
	n.state.Unlock()
	return n.register(service, in)
}

func (n *httpNaming) register(service string, in Instance) error {
	_, _, err := n.request(http.MethodPost, instancePath, service, in.params(url.Values{"groupName": {"DEFAULT_GROUP"}, "weight": {in.weight()},
		"enable": {"true"}, "healthy": {"true"}, "ephemeral": {"true"}, "metadata": {in.metadataJSON()}}), nil)
	return err
}

// Deregister implements Discovery. It stops the heartbeats but for one under way, and is not repeated after an error.
func (n *httpNaming) Deregister(service string, in Instance) error {
	n.state.Lock()
	delete(n.beats, beatKey{service, in.IP, in.Port})
	n.state.Unlock()
	_, _, err := n.request(http.MethodDelete, instancePath, service, in.params(url.Values{"ephemeral": {"true"}}), nil)
	return err
}

func (in Instance) params(more url.Values) url.Values {
	more["clusterName"], more["ip"], more["port"] = []string{in.cluster()}, []string{in.IP}, []string{strconv.Itoa(in.Port)}
	return more
}

// request tries each node once without a pause, in turn from a random one, until one responds with 200.
func (n *httpNaming) request(method, path, service string, query, form url.Values) (body []byte, node int, err error) {
	query["namespaceId"], query["serviceName"], query["app"] = []string{n.namingNamespace()}, []string{groupPrefix + service}, []string{"unknown"}
	r := httpRequest{method: method, path: path, query: query, form: form, connect: connectTimeout, answer: namingAnswerTimeout, header: http.Header{
		"User-Agent": {n.SDK.version}, "Client-Version": {"1.4.7"}, "Accept-Encoding": {"gzip,deflate,sdch"}, "Connection": {"Keep-Alive"}, "Request-Module": {"Naming"},
	}}
	n.state.Lock()
	first, tries := n.random.IntN(len(n.Nodes)), len(n.Nodes)
	n.state.Unlock()
	if tries == 1 {
		tries = singleNodeTries
	}
	for try := range tries {
		node = (first + try) % len(n.Nodes)
		if body, err = n.do(n.Nodes[node], r); err == nil {
			return body, node, nil
		}
	}
	return nil, -1, err
}

// startBeats replaces the heartbeats of an address. The caller holds state.
func (n *httpNaming) startBeats(service string, in Instance) {
	key, every := beatKey{service, in.IP, in.Port}, defaultBeatEvery
	if millis, err := strconv.ParseUint(in.Metadata[beatEveryKey], 10, 31); err == nil {
		every = max(time.Duration(millis)*time.Millisecond, roundTrip)
	}
	n.beats[key] = &in
	n.spawn(func() {
		for pause := every; clock.Sleep(n.ctx, pause); {
			n.state.Lock()
			stopped, light := n.beats[key] != &in, n.lightBeats
			n.state.Unlock()
			if stopped {
				return
			}
			pause = n.beat(service, in, light, every)
		}
	})
}

// beat returns the pause before the next one.
func (n *httpNaming) beat(service string, in Instance, light bool, every time.Duration) time.Duration {
	var form url.Values
	if !light {
		form = url.Values{"beat": {fmt.Sprintf(`{"port":%d,"ip":%s,"weight":%s,"serviceName":%s,"cluster":%q,"metadata":%s,"scheduled":false,"period":%d,"stopped":false}`,
			in.Port, jsonOf(in.IP), in.weight(), jsonOf(groupPrefix+service), in.cluster(), in.metadataJSON(), every.Milliseconds())}}
	}
	var response struct {
		ClientBeatInterval *int64
		LightBeatEnabled   bool
		Code               int
	}
	body, _, err := n.request(http.MethodPut, instancePath+"/beat", service, in.params(url.Values{}), form)
	if err != nil || json.Unmarshal(body, &response) != nil || response.ClientBeatInterval == nil {
		return every
	}
	n.state.Lock()
	n.lightBeats = response.LightBeatEnabled
	n.state.Unlock()
	if response.Code == codeNoInstance {
		defer n.repeated(service, []Instance{in}, time.Now())
		_ = n.register(service, in) // also after a deregistration meanwhile; the next heartbeat follows a failure
	}
	if *response.ClientBeatInterval > 0 {
		return time.Duration(*response.ClientBeatInterval) * time.Millisecond
	}
	return every
}
