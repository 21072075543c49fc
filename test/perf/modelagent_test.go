package perf

import (
	"encoding/json"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// modelEnv holds the name of an SDK, and makes the test binary an agent with models of it. In the fleet's
// process, applications that start would queue behind its goroutines.
const modelEnv = "ROLLCALL_PERF_MODEL_AGENT"

var modelSDKs = []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python}

// modelRequest is what a modelAgent reads of a request. Client is the number of the application.
type modelRequest struct {
	ID                                          int
	Do, Client, Servers, Group, DataID, Service string
	Source                                      netip.Addr
	Hosts                                       []struct {
		IP   string
		Port int
	}
}

// modelAgent knows the requests of a start. Its clients end with the process.
type modelAgent struct {
	sdk             sdkmodel.SDK
	configs, naming sync.Map // by client
}

func runModelAgent(name string) {
	a := modelAgent{sdk: modelSDKs[slices.IndexFunc(modelSDKs, func(s sdkmodel.SDK) bool { return s.Name == name })]}
	var calls sync.WaitGroup
	defer calls.Wait()
	for requests := json.NewDecoder(os.Stdin); ; {
		var r modelRequest
		if requests.Decode(&r) != nil {
			return
		}
		calls.Go(func() {
			content, err := a.do(r)
			line := agentLine{ID: r.ID, Content: content}
			if err != nil {
				line.Error = err.Error()
			}
			_ = json.NewEncoder(os.Stdout).Encode(line) // one write; it fails only when the benchmark has ended
		})
	}
}

func (a *modelAgent) do(r modelRequest) (content string, err error) {
	configs, _ := a.configs.Load(r.Client)
	naming, _ := a.naming.Load(r.Client)
	switch r.Do {
	case "config-open":
		a.configs.Store(r.Client, sdkmodel.StartConfigs(a.options(r, 1)))
	case "config-read":
		return configs.(*sdkmodel.Configs).Read(r.Group, r.DataID)
	case "open":
		a.naming.Store(r.Client, sdkmodel.StartNaming(a.options(r, 3)))
	case "register":
		return "", naming.(*sdkmodel.Naming).Register(r.Service, sdkmodel.Instance{IP: r.Hosts[0].IP, Port: r.Hosts[0].Port})
	case "close":
		naming.(*sdkmodel.Naming).Close()
	}
	return "", nil
}

// options moves on to the next first node after so many of the agent's applications, so that an
// application's two clients meet every pair of nodes.
func (a *modelAgent) options(r modelRequest, every int) sdkmodel.Options {
	n, _ := strconv.Atoi(r.Client) // the benchmark wrote it
	return sdkmodel.Options{SDK: a.sdk, Nodes: shiftPorts(strings.Split(r.Servers, ","), grpcOffset), Seed: n / len(modelSDKs) / every, Source: r.Source}
}
