package proofs

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	defaultGroup = "DEFAULT_GROUP"
	// password is that of admin, and of the accounts that tests create.
	password = "a-secret-for-tests"
	// logLines of each node are shown after a failure. test/compat/run says where the whole logs are.
	logLines = 15
)

// The names of SDKs are those of the script test/compat/sdk.
var (
	httpSDKs = []string{"java-1", "py-1", "node"}
	grpcSDKs = []string{"go-v2", "java-2", "java-3", "py-2", "py-3"}
	// fuzzySDKs have the fuzzy watch.
	fuzzySDKs = []string{"java-3"}
	allSDKs   []string
)

// TestMain adds the newest releases of Go 2 and Java 3. CI passes -short, and so has one release of each generation.
func TestMain(m *testing.M) {
	flag.Parse()
	if !testing.Short() {
		grpcSDKs = append(grpcSDKs, "go-2.3.6", "java-3.3")
		fuzzySDKs = append(fuzzySDKs, "java-3.3")
	}
	allSDKs = slices.Concat(httpSDKs, grpcSDKs)
	m.Run()
}

// must ends the test on an error. Like t.Fatal, it may only be called in the test's own goroutine.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// eventually repeats a check until it passes. It ends the test with the last error if the time runs out.
func eventually(t *testing.T, within time.Duration, check func() error) {
	t.Helper()
	var last error
	err := cluster.Poll(within, "still wrong", func() bool {
		last = check()
		return last == nil
	})
	if err != nil {
		t.Fatalf("%v: %v", err, last)
	}
}

// step runs a subtest on which the later ones build. The test ends if it fails, or if a pattern leaves it out.
func step(t *testing.T, name string, run func(*testing.T)) {
	t.Helper()
	selected := false
	passed := t.Run(name, func(t *testing.T) {
		selected = true
		run(t)
	})
	if !selected {
		t.Fatalf("the pattern leaves out the step %q: the steps of %s only work together", name, t.Name())
	}
	if !passed {
		t.FailNow()
	}
}

// eachSDK runs a subtest for each SDK, all at the same time, and returns when they have ended.
func eachSDK(t *testing.T, sdks []string, run func(t *testing.T, sdk string)) {
	var all sync.WaitGroup
	for _, sdk := range sdks {
		all.Go(func() {
			t.Run(sdk, func(t *testing.T) { run(t, sdk) })
		})
	}
	all.Wait()
}

// lockstep takes steps with the subtests of several SDKs, so that their parent can change the cluster in between.
// A member is the state of one SDK. A step runs in the goroutine of its subtest, and is left out once that has ended.
type lockstep[Member any] struct {
	members []Member // of the SDKs that -run selects
	lanes   []lockstepLane[Member]
}

type lockstepLane[Member any] struct {
	steps chan func(Member)
	ended chan struct{}
}

// inLockstep starts a subtest for each SDK, in which join makes its member. The subtests last until lead returns.
// Without a member, lead is not called.
func inLockstep[Member any](t *testing.T, sdks []string, join func(t *testing.T, sdk string) Member, lead func(*lockstep[Member])) {
	var subtests sync.WaitGroup
	defer subtests.Wait()
	all := &lockstep[Member]{}
	finished := false
	for _, sdk := range sdks {
		lane := lockstepLane[Member]{steps: make(chan func(Member)), ended: make(chan struct{})}
		defer close(lane.steps)
		all.lanes = append(all.lanes, lane)
		subtests.Go(func() {
			defer close(lane.ended)
			t.Run(sdk, func(t *testing.T) {
				member := join(t, sdk)
				for step := range lane.steps {
					step(member)
				}
				if !finished {
					t.Error("not finished, because of another failure")
				}
			})
		})
	}
	all.inTurn(func(member Member) { all.members = append(all.members, member) })
	if len(all.members) > 0 {
		lead(all)
	}
	finished = true
}

// each takes a step with all members at the same time.
func (l *lockstep[Member]) each(step func(Member)) {
	var all sync.WaitGroup
	for _, lane := range l.lanes {
		all.Go(func() { lane.take(step) })
	}
	all.Wait()
}

// inTurn takes a step with one member after the other.
func (l *lockstep[Member]) inTurn(step func(Member)) {
	for _, lane := range l.lanes {
		lane.take(step)
	}
}

func (l lockstepLane[Member]) take(step func(Member)) {
	done := make(chan struct{})
	reporting := func(member Member) {
		defer close(done)
		step(member)
	}
	select {
	case l.steps <- reporting:
		<-done
	case <-l.ended:
	}
}

// test/compat/run provides the binary, and a directory for the SDKs.
var (
	rollcallBinary = takeVariable("ROLLCALL_BINARY")
	sdkDir         = takeVariable("ROLLCALL_SDK_DIR")
)

// takeVariable also removes the variable, or each node would warn that it is no setting.
func takeVariable(name string) string {
	defer os.Unsetenv(name)
	return os.Getenv(name)
}

// needRunner fails under a plain `go test`, where a skip would look like a proof.
func needRunner(t *testing.T) {
	t.Helper()
	if rollcallBinary == "" || sdkDir == "" {
		t.Fatalf("run this test from the repository's root, with: make sdk-test RUN=%s", t.Name())
	}
}

// newDir makes a directory for data and logs, which test/compat/run keeps after a failure.
func newDir(t *testing.T, name string) string {
	t.Helper()
	dir, err := os.MkdirTemp(t.ArtifactDir(), name+"-")
	must(t, err)
	return dir
}

// newCluster prepares three nodes with these flags of `serve`, and starts none. They are killed when the test ends.
func newCluster(t *testing.T, flags ...string) *cluster.Cluster {
	t.Helper()
	needRunner(t)
	c, err := cluster.New(rollcallBinary, newDir(t, "cluster"))
	must(t, err)
	c.Flags = flags
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.Logs(logLines))
		}
		c.Close()
	})
	return c
}

// startCluster returns when three nodes with these flags of `serve` are ready.
func startCluster(t *testing.T, flags ...string) *cluster.Cluster {
	t.Helper()
	c := newCluster(t, flags...)
	must(t, c.StartAll())
	c.Settle()
	return c
}

// accountFlags turn accounts on, with this password for admin.
func accountFlags(t *testing.T, password string) []string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "password")
	must(t, os.WriteFile(file, []byte(password), 0o600))
	return []string{"--auth", "--auth-admin-password-file", file}
}

// startWithAccounts is startCluster with accounts turned on. It also returns a shell of admin.
func startWithAccounts(t *testing.T, flags ...string) (*cluster.Cluster, shell) {
	t.Helper()
	c := startCluster(t, append(accountFlags(t, password), flags...)...)
	admin := shellOf(c).as("admin", password)
	// The leader creates admin just after its election.
	admin.until(t, 30*time.Second, "namespaces list")
	c.Token = admin.must(t, "tokens create observer * r")
	catchUp(t, c)
	c.Settle()
	return c, admin
}

// adminToken logs admin in as an SDK does, and returns the access token.
func adminToken(t *testing.T, n *cluster.Node) string {
	t.Helper()
	account := url.Values{"username": {"admin"}, "password": {password}}
	web := &http.Client{Timeout: 10 * time.Second}
	body, err := harness.Fetch(t.Context(), web, http.MethodPost, "http://"+n.HTTP+"/nacos/v1/auth/login?"+account.Encode(), "")
	must(t, err)
	var login struct{ AccessToken string }
	must(t, json.Unmarshal(body, &login))
	return login.AccessToken
}

// serversOf is the list of these nodes that an SDK takes.
func serversOf(nodes ...*cluster.Node) string {
	var servers []string
	for _, n := range nodes {
		servers = append(servers, n.HTTP)
	}
	return strings.Join(servers, ",")
}

// sumSeries adds up the series in a response of /metrics that begin with a pattern. Labels are in alphabetical order.
func sumSeries(metrics []byte, pattern string) (sum int, err error) {
	for _, match := range regexp.MustCompile(`(?m)^`+pattern+`.* (\S+)$`).FindAllSubmatch(metrics, -1) {
		value, err := strconv.ParseFloat(string(match[1]), 64)
		if err != nil {
			return 0, err
		}
		sum += int(value)
	}
	return sum, nil
}

// catchUp returns when every node has applied all acknowledged writes.
func catchUp(t *testing.T, c *cluster.Cluster) {
	t.Helper()
	for _, n := range c.Nodes {
		eventually(t, time.Minute, n.CatchUp)
	}
}

// installed has the command of each SDK that a test has asked for.
var installed = struct {
	sync.Mutex
	commands map[string]string
}{commands: map[string]string{}}

// commandOf installs an SDK if necessary, and returns the command that starts its program.
func commandOf(t *testing.T, sdk string) string {
	t.Helper()
	needRunner(t)
	dir := filepath.Join(sdkDir, sdk)
	installed.Lock()
	defer installed.Unlock()
	if command, has := installed.commands[sdk]; has {
		return command
	}
	var notes strings.Builder
	script := exec.CommandContext(t.Context(), "../../sdk", sdk, dir)
	script.Stderr = &notes
	out, err := script.Output()
	if err != nil {
		t.Fatalf("install %s: %v\n%s", sdk, err, &notes)
	}
	installed.commands[sdk] = strings.TrimSpace(string(out))
	return installed.commands[sdk]
}

// install installs SDKs ahead of their use. Beside a running cluster, the load could cause an election.
func install(t *testing.T, sdks []string) {
	t.Helper()
	for _, sdk := range sdks {
		commandOf(t, sdk)
	}
}

// startSDK starts the agent of an SDK, with more variables in its environment. It is killed when the test ends.
func startSDK(t *testing.T, sdk string, env ...string) *agent.Agent {
	t.Helper()
	command := slices.Concat([]string{"env"}, env, []string{commandOf(t, sdk)})
	return startAgent(t, sdk, strings.Join(command, " "), filepath.Join(newDir(t, sdk), "home"))
}

// startAgent is startSDK for a test that changes the command, or needs to know the agent's home directory.
func startAgent(t *testing.T, name, command, home string) *agent.Agent {
	t.Helper()
	a, err := agent.Start(t.Context(), name, command, home)
	must(t, err)
	t.Cleanup(a.Kill)
	return a
}

// sdkPool shares one agent of each SDK among subtests, and starts it when the first asks for it.
type sdkPool struct {
	prepare func(*agent.Agent) // if not nil, sets the fields of a new agent

	dir    string
	agents map[string]*pooledAgent // has a key for each of allSDKs, and does not change
}

type pooledAgent struct {
	sync.Mutex
	started *agent.Agent
}

// newSDKPool returns a pool whose agents are killed when this test ends.
func newSDKPool(t *testing.T) *sdkPool {
	t.Helper()
	p := &sdkPool{dir: newDir(t, "agents"), agents: map[string]*pooledAgent{}}
	for _, sdk := range allSDKs {
		p.agents[sdk] = &pooledAgent{}
	}
	t.Cleanup(p.kill)
	return p
}

// get returns the agent of one of allSDKs. Several subtests may call it at once.
func (p *sdkPool) get(t *testing.T, sdk string) *agent.Agent {
	t.Helper()
	pooled := p.agents[sdk]
	pooled.Lock()
	defer pooled.Unlock()
	if pooled.started != nil {
		return pooled.started
	}
	a, err := agent.Start(t.Context(), sdk, commandOf(t, sdk), filepath.Join(p.dir, sdk))
	must(t, err)
	if p.prepare != nil {
		p.prepare(a)
	}
	pooled.started = a
	return a
}

// kill ends the agents. No subtest may be running.
func (p *sdkPool) kill() {
	for _, pooled := range p.agents {
		if pooled.started != nil {
			pooled.started.Kill()
		}
	}
}

// startProgram starts a program that is no agent, such as a Spring application. It is killed when the test ends.
func startProgram(t *testing.T, name, command, home string) *harness.Process {
	t.Helper()
	must(t, os.MkdirAll(home, 0o700))
	words := strings.Fields(command)
	program := exec.Command(words[0], words[1:]...)
	program.Dir = home
	program.Env = append(os.Environ(), "HOME="+home)
	log := filepath.Join(program.Dir, "output.log")
	process, err := harness.Start(program, log)
	must(t, err)
	t.Cleanup(func() {
		_ = process.Kill()
		if text, err := os.ReadFile(log); err == nil && t.Failed() {
			t.Logf("--- log of %s\n%s", name, harness.Tail(string(text), logLines))
		}
	})
	return process
}

// shell runs rollcall's commands as a user would. Its methods return changed copies.
type shell struct {
	dir   string
	env   []string
	input string
}

// shellOf returns a shell that knows the addresses of all nodes.
func shellOf(c *cluster.Cluster) shell {
	return shell{dir: c.Dir, env: []string{"HOME=" + c.Dir, "ROLLCALL_ADDR=" + c.Servers(), "ROLLCALL_TIMEOUT=1m"}}
}

func (s shell) withEnv(env ...string) shell {
	s.env = slices.Concat(s.env, env)
	return s
}

func (s shell) as(user, password string) shell {
	return s.withEnv("ROLLCALL_USER="+user, "ROLLCALL_PASSWORD="+password)
}

func (s shell) withInput(text string) shell {
	s.input = text
	return s
}

// result is how a command ended. The code is -1 if it could not start.
type result struct {
	line, stdout, stderr string
	code                 int
}

// run splits a command line at spaces and runs it. Any goroutine may call it.
func (s shell) run(t *testing.T, line string) result {
	var stdout, stderr strings.Builder
	command := exec.CommandContext(t.Context(), rollcallBinary, strings.Fields(line)...)
	command.Dir = s.dir
	command.Env = s.env
	command.Stdin = strings.NewReader(s.input)
	command.Stdout = &stdout
	command.Stderr = &stderr
	if err := command.Run(); command.ProcessState == nil {
		stderr.WriteString(err.Error())
	}
	return result{line: line, stdout: stdout.String(), stderr: stderr.String(), code: command.ProcessState.ExitCode()}
}

// must runs a command that has to succeed, and returns its trimmed standard output.
func (s shell) must(t *testing.T, line string) string {
	t.Helper()
	return s.run(t, line).want(t, 0)
}

// until is must for a command that may be too early. It tries once a second, which keeps logins below their limit.
func (s shell) until(t *testing.T, within time.Duration, line string) string {
	t.Helper()
	deadline := time.Now().Add(within)
	last := s.run(t, line)
	for last.code != 0 && time.Now().Before(deadline) {
		time.Sleep(time.Second)
		last = s.run(t, line)
	}
	return last.want(t, 0)
}

// want ends the test unless the command exited with that code and printed all parts, on either stream.
// It returns the trimmed standard output.
func (r result) want(t *testing.T, code int, parts ...string) string {
	t.Helper()
	output := r.stdout + r.stderr
	if r.code != code {
		t.Fatalf("rollcall %s exits with %d, want %d:\n%s", r.line, r.code, code, output)
	}
	for _, part := range parts {
		if !strings.Contains(output, part) {
			t.Fatalf("rollcall %s does not print %q:\n%s", r.line, part, output)
		}
	}
	return strings.TrimSpace(r.stdout)
}
