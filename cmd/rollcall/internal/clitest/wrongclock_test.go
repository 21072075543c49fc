package clitest_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/members"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

// timeZone is how far off a clock is after a reboot with the hardware clock in China's local time.
const timeZone = 8 * time.Hour

// clockSite is three nodes with accounts, each with a clock that the test sets. Every SDK has a provider of orders at each
// node. The provider at 10.0.9.1 is drained for two hours, and so is the zone of the one at 10.0.9.2.
type clockSite struct {
	*clitest.Shell
	*cluster.Cluster
	offsets map[string]*atomic.Int64

	mu      sync.Mutex
	serving []string // the IPs that the consumer should hold; nil until all have started
	held    []string
}

func withMembers() []*cobra.Command { return append(commands(), members.Commands()...) }

func atClockSite(t *testing.T, play func(*clockSite)) {
	memnet.Test(t, func(t *testing.T) {
		s := &clockSite{Shell: clitest.New(t, withMembers), offsets: map[string]*atomic.Int64{"n1": {}, "n2": {}, "n3": {}}}
		password := filepath.Join(s.Dir, "password")
		if err := os.WriteFile(password, []byte(shopPassword), 0o600); err != nil {
			t.Fatal(err)
		}
		s.Cluster = cluster.Start(t, 3, func(o *server.Options) {
			host := "127.9.0." + strings.TrimPrefix(o.NodeID, "n")
			o.HTTPAddr = host + ":8848"
			o.GRPCAddr = host + ":9848"
			o.Auth = true
			o.AuthAdminPasswordFile = password
			offset := s.offsets[o.NodeID]
			o.WallClock = func() time.Time { return time.Now().Add(time.Duration(offset.Load())) }
		})
		time.Sleep(3 * time.Second)
		t.Setenv(cli.EnvName("addr"), "127.9.0.1:8848,127.9.0.2:8848,127.9.0.3:8848")
		t.Setenv(cli.EnvName("user"), "admin")
		t.Setenv(cli.EnvPassword, shopPassword)
		s.startApplications()
		play(s)
	})
}

func (s *clockSite) start(sdk sdkmodel.SDK, ip string, first int, observer sdkmodel.Observer) sdkmodel.Discovery {
	port := 9848
	if sdk.HTTP() {
		port = 8848
	}
	o := sdkmodel.Options{SDK: sdk, Source: netip.MustParseAddr(ip), Username: "admin", Password: shopPassword, Observer: observer}
	for i := range 3 {
		o.Nodes = append(o.Nodes, fmt.Sprintf("127.9.0.%d:%d", (first+i)%3+1, port))
	}
	client := sdkmodel.StartDiscovery(o)
	s.T.Cleanup(client.Close)
	return client
}

func (s *clockSite) provide(sdk sdkmodel.SDK, ip string, first int, zone string) {
	in := sdkmodel.Instance{IP: ip, Port: 8080, Metadata: map[string]string{"zone": zone}}
	if err := s.start(sdk, ip, first, nil).Register("orders", in); err != nil {
		s.T.Fatal(err)
	}
}

func (s *clockSite) startApplications() {
	var serving []string
	for i, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python, sdkmodel.Java1} {
		for node := range 3 {
			ip := fmt.Sprintf("10.0.%d.%d", i+1, node+1)
			s.provide(sdk, ip, node, "a")
			serving = append(serving, ip)
		}
	}
	s.provide(sdkmodel.Java, "10.0.9.1", 0, "a")
	s.provide(sdkmodel.Java, "10.0.9.2", 1, "b")
	s.Must("drain orders 10.0.9.1 --for 2h")
	s.Must("drain -m zone=b --for 2h --yes")
	if err := s.start(sdkmodel.Java, "10.0.8.1", 0, s).Subscribe("orders"); err != nil {
		s.T.Fatal(err)
	}
	time.Sleep(5 * time.Second)
	s.expect(serving)
}

// expect checks the consumer's list now, and each later one.
func (s *clockSite) expect(serving []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serving = serving
	s.checkList()
}

func (s *clockSite) checkList() {
	if s.serving != nil && !slices.Equal(s.held, s.serving) {
		s.T.Errorf("the consumer holds %v, want %v", s.held, s.serving)
	}
}

func (s *clockSite) Listed(_ string, body []byte) {
	var sent struct {
		ServiceInfo struct {
			Hosts []struct {
				IP               string
				Enabled, Healthy bool
			}
		}
	}
	if err := json.Unmarshal(body, &sent); err != nil {
		s.T.Errorf("%v: %s", err, body)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.held = nil
	for _, host := range sent.ServiceInfo.Hosts {
		if host.Enabled && host.Healthy {
			s.held = append(s.held, host.IP)
		}
	}
	slices.Sort(s.held)
	s.checkList()
}

func (*clockSite) Failed(sdkmodel.Step, error) {}

func (s *clockSite) setClock(m *cluster.Member, offset time.Duration) {
	s.offsets[m.ID].Store(int64(offset))
}

func (s *clockSite) wantReadiness(m *cluster.Member, status int, text string) {
	s.T.Helper()
	answer, err := m.Call(http.MethodGet, "/readyz", "")
	if err != nil || answer.Status != status || !strings.Contains(answer.Body, text) {
		s.T.Errorf("/readyz of %s: %+v, %v; want %d and %q", m.ID, answer, err, status, text)
	}
}

func (s *clockSite) wantMetric(m *cluster.Member, line string) {
	s.T.Helper()
	basic := base64.StdEncoding.EncodeToString([]byte("admin:" + shopPassword))
	answer, err := m.Call(http.MethodGet, "/metrics", "", "Authorization: Basic "+basic)
	if err != nil || !strings.Contains(answer.Body, line+"\n") {
		s.T.Errorf("/metrics of %s lacks %s: %d, %v", m.ID, line, answer.Status, err)
	}
}

// wantWrite publishes through a node, and checks that the log has the right time afterwards.
func (s *clockSite) wantWrite(m *cluster.Member) {
	s.T.Helper()
	s.Stdin = "at: " + time.Now().Format("15:04:05.000")
	s.Must("configs set orders.yaml -f - --addr " + m.HTTP)
	if off := time.Until(time.UnixMilli(m.Node.State().LastTime())); off.Abs() > 5*time.Second {
		s.T.Errorf("the log's time is off by %v", off)
	}
}

// wantLoginAt checks that one node accepts the token of another.
func (s *clockSite) wantLoginAt(issuer, other *cluster.Member) {
	s.T.Helper()
	var session struct{ AccessToken string }
	answer, err := issuer.Call(http.MethodPost, "/nacos/v1/auth/login", "username=admin&password="+shopPassword)
	if err != nil || json.Unmarshal([]byte(answer.Body), &session) != nil {
		s.T.Fatalf("the login at %s: %+v, %v", issuer.ID, answer, err)
	}
	answer, err = other.Do(http.MethodGet, "/instance/list", "serviceName=orders&accessToken="+session.AccessToken)
	if err != nil || answer.Status != http.StatusOK {
		s.T.Errorf("%s refuses the token of %s: %d, %v", other.ID, issuer.ID, answer.Status, err)
	}
}

func (s *clockSite) wantDoctorFails(naming string) {
	s.T.Helper()
	r := s.Exec("doctor")
	if r.Code != cli.ExitFailure || !regexp.MustCompile(`clocks .*FAIL .*`+naming).MatchString(r.Stdout) {
		s.T.Errorf("doctor: %+v", r)
	}
}

func describeOffset(offset time.Duration) string {
	if offset > 0 {
		return "8h0m0s ahead of"
	}
	return "8h0m0s behind"
}

// offsetsFor lets the variants of a test take turns in the two directions. The long form gives each variant both.
func offsetsFor(variant int) []time.Duration {
	both := []time.Duration{timeZone, -timeZone}
	return longform.Either([]time.Duration{both[variant%2]}, both)
}

func TestWrongClock_NodeStepsBackAndReturns(t *testing.T) {
	for i, how := range []string{"the leader's jumps", "a follower's jumps", "a follower restarts"} {
		for _, offset := range offsetsFor(i) {
			t.Run(fmt.Sprint(how, " by ", offset), func(t *testing.T) {
				atClockSite(t, func(s *clockSite) {
					m := s.Followers()[0]
					if strings.Contains(how, "leader") {
						m = s.Agreed()
					}
					if strings.Contains(how, "restarts") {
						m.Stop()
						s.setClock(m, offset)
						m.Start()
					}
					s.setClock(m, offset)
					s.wantWrite(s.Others(m)[0]) // before any node can have asked another
					time.Sleep(time.Minute)

					s.wantReadiness(m, http.StatusServiceUnavailable, describeOffset(offset))
					if s.Agreed() == m {
						s.T.Error("it leads")
					}
					s.wantMetric(m, fmt.Sprint("rollcall_clock_offset_seconds ", offset.Seconds()))
					s.Fails("status", cli.ExitFailure, m.ID+" is not ready: ")
					s.wantDoctorFails(m.ID)
					s.wantWrite(s.Agreed())

					s.setClock(m, 0)
					time.Sleep(5 * time.Second)
					s.wantReadiness(m, http.StatusOK, "")
					s.wantWrite(m)
					s.Must("doctor")
				})
			})
		}
	}
}

func TestWrongClock_WritesGoOnWhenASecondNodeIsLost(t *testing.T) {
	for i, longest := range []bool{false, true} {
		for _, offset := range offsetsFor(i) {
			t.Run(fmt.Sprint(offset, ", the longest log: ", longest), func(t *testing.T) {
				atClockSite(t, func(s *clockSite) {
					lost, wrong, right := s.Agreed(), s.Followers()[0], s.Followers()[1]
					s.setClock(wrong, offset)
					time.Sleep(time.Minute)
					if longest {
						s.Link(lost, right, cluster.Fault{Reset: true})
						s.Stdin = "only two have this"
						s.Must("configs set late.txt -f - --addr " + lost.HTTP)
					}
					lost.Kill()
					time.Sleep(time.Minute)

					if longest {
						s.Must("configs get late.txt --addr " + right.HTTP)
					}
					s.wantReadiness(wrong, http.StatusOK, "")
					s.wantWrite(wrong)
					s.wantWrite(right)
					s.wantLoginAt(right, wrong)
					s.wantLoginAt(wrong, right)
					s.Must("members transfer-leader --to " + wrong.ID + " --addr " + right.HTTP)
					time.Sleep(time.Minute)
					s.wantWrite(wrong)
					s.wantDoctorFails(wrong.ID)
				})
			})
		}
	}
}

// The clocks were all wrong, and NTP corrects one after the other.
func TestWrongClock_AllClocksAreCorrected(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		for _, m := range s.Members() {
			s.setClock(m, time.Hour)
			time.Sleep(20 * time.Second)
		}
		s.Must("doctor")
		s.Stdin = "text"
		s.Must("configs set a.txt -f -")
		if ahead := time.Until(time.UnixMilli(s.Agreed().Node.State().LastTime())); (ahead - time.Hour).Abs() > 5*time.Second {
			s.T.Errorf("the log's time has moved by %v, want an hour", ahead)
		}
	})
}

func TestWrongClock_DoctorNamesALogTimeInTheFuture(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		for _, offset := range []time.Duration{time.Hour, 0} {
			for _, m := range s.Members() {
				s.setClock(m, offset)
			}
			time.Sleep(10 * time.Second)
			s.Stdin = offset.String()
			s.Must("configs set a.txt -f -")
		}
		if out := s.Must("doctor"); !regexp.MustCompile(`log time .*warn .*59m\d+s in the future`).MatchString(out) {
			s.T.Error(out)
		}
	})
}

func TestWrongClock_AStepBackRenewsConnections(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		m := s.Members()[0]
		before := s.Must("clients")
		s.setClock(m, -30*time.Second)
		time.Sleep(2 * time.Minute)
		old := regexp.MustCompile(`\S+_`+m.ID+`_\d+`).FindAllString(before, -1)
		after := s.Must("clients")
		if len(old) == 0 || slices.ContainsFunc(old, func(id string) bool { return strings.Contains(after, id) }) {
			s.T.Errorf("before:\n%s\nafter:\n%s", before, after)
		}
	})
}

func TestWrongClock_AJumpHoldsUpWaitsAsACrashDoes(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		const drain = "drain orders 10.0.9.1 --for 2h --wait --wait-timeout 5s"
		s.Must(drain)
		m := s.Followers()[0]
		for _, offset := range []time.Duration{-timeZone, 0, 20 * time.Second} {
			s.setClock(m, offset)
			time.Sleep(10 * time.Second)
			s.Fails(drain, cli.ExitDiffers, "the clock of "+m.ID+" has jumped")
			time.Sleep(90 * time.Second)
			s.Must(drain)
		}
	})
}

func TestWrongClock_ThreeDifferentClocksStopNothing(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		s.setClock(s.Followers()[0], timeZone)
		s.setClock(s.Followers()[1], -timeZone)
		time.Sleep(time.Minute)
		for _, m := range s.Members() {
			s.wantReadiness(m, http.StatusOK, "")
			s.wantWrite(m)
		}
		s.wantDoctorFails("")
	})
}

func TestWrongClock_AnEmptiedNodeGetsItsVote(t *testing.T) {
	atClockSite(t, func(s *clockSite) {
		m := s.Followers()[0]
		m.Stop()
		m.Wipe()
		s.setClock(m, timeZone)
		m.Start()
		time.Sleep(time.Minute)
		s.wantReadiness(m, http.StatusServiceUnavailable, describeOffset(timeZone))
		if !m.Node.Raft().Status().Voter {
			s.T.Error("it has no vote")
		}
	})
}
