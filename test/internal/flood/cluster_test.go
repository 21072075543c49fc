package flood

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The state before the flood. All of it is in the namespace flood, which the writer may change.
const (
	filledShare, instanceShare = 0.8, 0.4 // of the budget
	largeConfigs, smallConfigs = 8, 4000
	serviceSize                = 2000 // instances
	maxContent                 = 2 << 20
)

var firstPassword = regexp.MustCompile(`shown only this once: (\S+)`)

// caller is an account that floods; nobody has no token.
type caller struct{ name, token string }

// cluster is the nodes with their accounts.
type cluster struct {
	*nodes.Cluster
	tb      testing.TB
	admin   web
	callers []caller
}

func startCluster(tb testing.TB, s *site, binary string) *cluster {
	c := &cluster{tb: tb, Cluster: nodes.NewAt(tb, s, binary, nodeCount, "--auth"), admin: web{client: &http.Client{Timeout: time.Minute}}}
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	var printed []string
	c.Until("the first password", func() bool {
		return slices.ContainsFunc(c.Nodes(), func(n *nodes.Node) bool { printed = firstPassword.FindStringSubmatch(n.Log()); return printed != nil })
	})
	c.admin.token = c.login("admin", printed[1])
	c.callers = []caller{{"nobody", ""}, {"no role", c.account("idle", "")}, {"writer", c.account("writer", "flood")}}
	wait.Until(tb, "the configuration service", func() bool {
		_, err := c.admin.call(tb.Context(), c.Nodes()[0], "GET /api/v1/configs", "")
		return err == nil
	})
	return c
}

// must sends an administrator's request, and decodes the response unless into is nil.
func (c *cluster) must(request, body string, into any) {
	c.tb.Helper()
	text, err := c.admin.call(c.tb.Context(), c.Nodes()[0], request, body)
	if err == nil && into != nil {
		err = json.Unmarshal(text, into)
	}
	if err != nil {
		c.tb.Fatalf("%s: %v", request, err)
	}
}

func (c *cluster) login(user, password string) string {
	var got apiv1.Token
	c.must("POST /api/v1/login", fmt.Sprintf(`{"user":%q,"password":%q}`, user, password), &got)
	return got.Token
}

// account makes a user who may read and write one namespace, or none, and returns its token.
func (c *cluster) account(user, namespace string) string {
	const password = "a password for tests"
	c.must("POST /api/v1/users", fmt.Sprintf(`{"user":%q,"password":%q}`, user, password), nil)
	if namespace != "" {
		c.must(fmt.Sprintf("PUT /api/v1/role?role=%s&user=%[1]s", user), "", nil)
		c.must(fmt.Sprintf("PUT /api/v1/permission?role=%s&resource=%s:*:*&action=rw", user, namespace), "", nil)
	}
	return c.login(user, password)
}

func (c *cluster) allRun() bool {
	return !slices.ContainsFunc(c.Nodes(), func(n *nodes.Node) bool { return !n.Running() })
}

func (c *cluster) usedShare() float64 {
	var b apiv1.StateBudget
	c.must("GET /api/v1/budget?consistency=linearizable", "", &b)
	if b.BudgetBytes == 0 || b.BudgetBytes > memoryLimit/2 {
		c.tb.Fatalf("the nodes have not found their limit: the budget is %d bytes", b.BudgetBytes)
	}
	return float64(b.UsedBytes) / float64(b.BudgetBytes)
}

// term is the highest among the nodes that respond.
func (c *cluster) term() (term int64) {
	for _, n := range c.Nodes() {
		metrics, _ := c.admin.call(c.tb.Context(), n, "GET /metrics", "")
		term = max(term, field(string(metrics), "rollcall_raft_term"))
	}
	return term
}

func (c *cluster) publish(namespace, group, dataID, content string) {
	c.must("POST /nacos/v1/cs/configs", fmt.Sprintf("tenant=%s&group=%s&dataId=%s&content=%s", namespace, group, dataID, content), nil)
}

// fill brings the state to filledShare. The neighbour holds the instances, as they must stay too.
func (c *cluster) fill(n *neighbour) {
	for c.usedShare() < instanceShare {
		n.holdService()
	}
	random := rand.New(rand.NewPCG(0, 0))
	for i := range largeConfigs {
		c.publish("flood", "large", fmt.Sprint("c", i), noise(random, maxContent))
	}
	for first := 0; first < smallConfigs; first += 500 {
		changes := joined(500, func(i int) string {
			return fmt.Sprintf(`{"action":"publish","namespace":"flood","group":"small%d","dataId":"c%d","content":%q}`, (first+i)/200, i, noise(random, 1000))
		})
		c.must("POST /api/v1/configs/changes", `{"changes":[`+changes+`]}`, nil)
	}
	configs := largeConfigs + smallConfigs
	for ; c.usedShare() < filledShare; configs++ {
		c.publish("flood", "rest", fmt.Sprint("c", configs), noise(random, 512<<10))
	}
	fmt.Printf("%d instances and %d configurations take %.0f%% of the state budget.\n", n.held*serviceSize, configs, 100*c.usedShare())
}

// noise is a text that hardly compresses and needs no escapes.
func noise(random *rand.Rand, size int) string {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	text := make([]byte, size)
	for i := range text {
		text[i] = letters[random.IntN(len(letters))]
	}
	return string(text)
}

// joined is n items with commas between them.
func joined(n int, item func(i int) string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = item(i)
	}
	return strings.Join(items, ",")
}

// web is a well-behaved client of the HTTP port.
type web struct {
	client *http.Client
	token  string
}

// call sends "METHOD /path" with a JSON object or a form. Any status but 200 is an error.
func (w web) call(ctx context.Context, n *nodes.Node, request, body string) ([]byte, error) {
	method, target, _ := strings.Cut(request, " ")
	var headers []string
	if w.token != "" {
		headers = append(headers, "Authorization", "Bearer "+w.token)
	}
	if strings.HasPrefix(body, "{") {
		headers = append(headers, "Content-Type", typeJSON)
	} else if body != "" {
		headers = append(headers, "Content-Type", typeForm)
	}
	r, err := harness.Send(ctx, w.client, method, "http://"+n.HTTP+target, body, headers...)
	if err == nil && r.Status != http.StatusOK {
		err = fmt.Errorf("%d %.200s", r.Status, strings.TrimSpace(r.Body))
	}
	return []byte(r.Body), err
}
