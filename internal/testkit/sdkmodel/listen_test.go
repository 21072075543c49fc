package sdkmodel

import (
	"errors"
	"strconv"
	"testing"
	"time"
)

const changedD, notifyD = `"changedConfigs":[{"group":"g","dataId":"d"}]`, `{"group":"g","dataId":"d"}`

// startListening listens at one second. The node finds a change until the listener has got a content.
func startListening(t *testing.T, o Options, j *journal, n *node) *Configs {
	c := StartConfigs(o)
	t.Cleanup(c.Close)
	time.Sleep(time.Second - time.Since(j.began))
	n.respond("ConfigBatchListen", success(changedD))
	c.Listen("g", "d", func(content string) {
		n.responses.Clear()
		j.note("got '" + content + "'")
	})
	return c
}

func TestListen_GetsTheFirstContentAndADeletion(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java:   "1s ConfigQuery, 1s got 'a=1', 7s ConfigQuery, 7s got ''",
		&Go:     "5.1s ConfigQuery, 5.1s got 'a=1', 7s ConfigQuery, 7s got ''",
		&Python: "5.1s ConfigQuery, 5.1s got 'a=1', 7s ConfigQuery, 7s got ''",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		o.Nodes = addrs[:1]
		startListening(t, o, j, n)
		time.Sleep(6 * time.Second)
		n.respond("ConfigBatchListen", success(changedD))
		n.respond("ConfigQuery", failure("ConfigQueryResponse", codeNoConfig))
		n.push("ConfigChangeNotify", notifyD)
		time.Sleep(time.Second)
		j.drop("Check", "Listen", "Response")
	})
}

func TestListen_IsRepeatedAfterAReconnectAndEveryFewMinutes(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "10.1s ConfigBatchListen, 3m0.1s ConfigBatchListen", // its shuffled order begins at the stopped node
		&Go:   "10.1s ConfigBatchListen, 5m0.1s ConfigBatchListen",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		o.Nodes = addrs[:2]
		startListening(t, o, j, n)
		time.Sleep(9 * time.Second)
		j.drop("")
		serve(t, addrs[1], j)
		n.Stop()
		time.Sleep(5 * time.Minute)
		j.drop("Check", "attempt")
	})
}

func TestListen_ARefusedOneWaitsForTheNextRound(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "7s ConfigBatchListen, 12s ConfigBatchListen",
		&Go:   "7s ConfigBatchListen, 12s ConfigBatchListen",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		o.Nodes = addrs[:1]
		startListening(t, o, j, n)
		time.Sleep(6 * time.Second)
		j.drop("")
		n.respond("ConfigBatchListen", failure("ConfigChangeBatchListenResponse", 500))
		n.push("ConfigChangeNotify", notifyD)
		n.responses.Clear()
		time.Sleep(15 * time.Second)
		j.drop("Check", "Response")
	})
}

func TestListen_PythonRepeatsItUntilItHasQueried(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Go:     "5.1s ConfigBatchListen",
		&Python: "5.1s ConfigBatchListen, 10.1s ConfigBatchListen, 15.1s ConfigBatchListen",
	}, func(t *testing.T, o Options, j *journal) {
		serve(t, addrs[0], j)
		c := StartConfigs(o)
		defer c.Close()
		c.Listen("g", "absent", func(string) { j.note("called") })
		time.Sleep(16 * time.Second)
		j.drop("Check")
	})
}

// The node holds a response back for a second, and announces a change meanwhile.
func TestListen_GoAndPythonCanForgetAnAnnouncedChange(t *testing.T) {
	for held, want := range map[string]map[*SDK]string{
		"ConfigBatchListen": {&Java: "8s ConfigQuery, 8s ConfigBatchListen", &Go: "", &Python: "8s ConfigBatchListen"},
		"ConfigQuery":       {&Java: "8.001s ConfigBatchListen", &Go: "8.001s ConfigBatchListen", &Python: ""},
	} {
		forSDKs(t, want, func(t *testing.T, o Options, j *journal) {
			n := serve(t, addrs[0], j)
			o.Nodes = addrs[:1]
			startListening(t, o, j, n)
			time.Sleep(6 * time.Second)
			if held == "ConfigQuery" {
				n.respond("ConfigBatchListen", success(changedD))
			}
			n.delays.Store(held+"Request", time.Second)
			n.push("ConfigChangeNotify", notifyD)
			n.responses.Clear()
			n.delays.Clear()
			n.push("ConfigChangeNotify", notifyD)
			j.drop("")
			time.Sleep(2 * time.Second)
			j.drop("Check")
		})
	}
}

func TestRead_TheSDKsLimitEqualRequests(t *testing.T) {
	forSDKs(t, map[*SDK]string{&Java: "1.2s 0", &Go: "100ms 2", &Python: "100ms 0"}, func(t *testing.T, o Options, j *journal) {
		serve(t, addrs[0], newJournal())
		o.Nodes = addrs[:1]
		c := StartConfigs(o)
		defer c.Close()
		limited := 0
		for range 7 {
			if _, err := c.Read("g", "d"); errors.Is(err, ErrLimited) {
				limited++
			}
		}
		j.note(strconv.Itoa(limited))
	})
}

func TestPublish_HasTheSDKsTries(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "0s ConfigPublish, 0s ConfigPublish, 0s ConfigPublish, 0s ConfigPublish",
		&Go:   "100ms ConfigPublish, 200ms ConfigPublish, 300ms ConfigPublish",
	}, func(t *testing.T, o Options, j *journal) {
		serve(t, addrs[0], j).respond("ConfigPublish", failure("ErrorResponse", 500))
		o.Nodes = addrs[:1]
		c := StartConfigs(o)
		defer c.Close()
		if c.Publish("g", "d", "a=2") == nil {
			t.Error("no error")
		}
		time.Sleep(time.Second)
		j.drop("Check")
	})
}
