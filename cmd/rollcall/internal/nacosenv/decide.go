package nacosenv

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Node is what rollcall's own settings and its data directory say.
type Node struct {
	// Empty is true until the node has been part of a cluster.
	Empty bool
	// Marked says that Mark was called for the directory.
	Marked bool
	// Kept is nil unless an earlier start saved a record.
	Kept *Record
	// Auth and AwaitImport are rollcall's own settings, nil if not given.
	Auth, AwaitImport *bool
	// Joins says that --join is set.
	Joins bool
	// Dev is for a node that is meant to be alone and without Nacos' data.
	Dev bool
}

// Decision is what a start does about the variables.
type Decision struct {
	Record
	// Save says that Record must be saved before the node opens its data directory.
	Save bool
	// Mark says the same of the function Mark.
	Mark bool
	// AuthBy, unless empty, is what turns accounts on in the absence of rollcall's own setting.
	AuthBy string
	// OpenBy is the same for --auth=false.
	OpenBy string
	// GuardAdmin says that Nacos' admin API needs a login from other machines.
	GuardAdmin bool
	// WaitBy is the same for the wait for an import.
	WaitBy string
	// Questions are what the variables leave open. Each is among the warnings too.
	Questions []apiv1.Question
	Warnings  []string
	// Reminder may be out of date, which only a running node can tell. It is for serve --check.
	Reminder string
}

// Decide fails if the node must not start; the decision is complete all the same. The variables never stop
// a node that was set up without any of them, and never turn its accounts on.
func Decide(env Env, n Node) (d Decision, err error) {
	if n.Kept != nil {
		d.Record = *n.Kept
	}
	err = d.decideAuth(env, n)
	d.GuardAdmin = env.guardsAdmin()
	if !n.Dev {
		err = errors.Join(err, d.decideCluster(env, n))
		d.decideDatabase(env, n)
	}
	d.Warnings = append(d.Warnings, env.ignored()...)
	d.Mark = n.Empty && !n.Marked
	if n.Kept != nil {
		d.Save = d.Record != *n.Kept
	}
	for i := range d.Questions {
		d.Questions[i].Strict = n.Marked
	}
	return d, err
}

func (d *Decision) warn(format string, args ...any) {
	d.Warnings = append(d.Warnings, fmt.Sprintf(format, args...))
}

// ask lets the node start as earlier releases did, since that may be right.
func (d *Decision) ask(topic, problem, advice string) {
	d.Questions = append(d.Questions, apiv1.Question{Topic: topic, Problem: problem, Advice: advice})
	d.warn("%s: %s", problem, advice)
}

func (d *Decision) decideAuth(env Env, n Node) error {
	const setAuth = "set --auth (ROLLCALL_AUTH) to true or false on all nodes"
	on, by, err := env.auth()
	follows := n.Empty || n.Kept != nil
	d.Save = follows && by != ""
	switch {
	case n.Auth != nil && *n.Auth:
		// A leftover NACOS_AUTH_ENABLE=false must not open the cluster on the day when --auth is forgotten.
		leftover := by != "" && !on && !n.Dev
		d.Auth = d.Auth || on && follows || leftover
		d.Save = d.Save || leftover
	case n.Auth != nil && on:
		d.warn("%s asks for accounts, but they are off: rollcall's own setting auth is false, and wins", by)
	case n.Auth != nil:
	case on && follows:
		d.Auth, d.AuthBy = true, by
		d.warn("%s turns accounts on, also at later starts without it. Nacos' users can log in once they are imported. "+
			"Nacos' tokens are not accepted: restart the applications then, or some stay locked out for hours", by)
	case d.Auth:
		d.AuthBy = FileName
		d.warn("accounts stay on, since they were on at an earlier start with NACOS_AUTH_ENABLE; only --auth=false (ROLLCALL_AUTH) turns them off")
	case on:
		d.ask(apiv1.AboutAccounts, by+" is ignored, since this data directory was set up without it; "+
			"an empty node would turn accounts on", setAuth)
	case err != nil && follows:
		return err
	case err != nil:
		d.warn("a variable is ignored: %v", err)
	default:
		d.OpenBy = by
		d.Save = by != "" && !n.Dev // so that a later true closes what this has opened
	}
	return nil
}

func (d *Decision) decideCluster(env Env, n Node) error {
	const decide = "for one node alone, set MODE=standalone; for several, set --join (ROLLCALL_JOIN) and --bootstrap-expect on all"
	// A founder needs no --join, and only the running node knows whether others have joined it.
	const ifAlone = "if `rollcall members` shows only this node, it is a cluster of its own with a part of the instances, since "
	c, hint := env.cluster(), env.clusterHint()
	// One name in a list may stand for several servers, so only a number says that there is one.
	maybeSeveral := hint != "" && c.size < 2 && env.value("NACOS_REPLICAS") != "1"
	switch {
	case n.Joins:
	case maybeSeveral && n.Empty:
		return errWouldSplit(hint+" may mean several servers", cluster{})
	case maybeSeveral && c.size == 0:
		d.ask(apiv1.AboutCluster, ifAlone+hint+" may mean several servers and --join is not set", decide)
	case c.size < 2:
	case strings.EqualFold(env.value("MODE"), "standalone"):
		d.warn("%s is ignored with MODE=standalone, as in Nacos: this node does not look for the others", c.by)
	case !n.Empty:
		d.ask(apiv1.AboutCluster, ifAlone+fmt.Sprintf("%s, which names %d servers, is ignored without --join", c.by, c.size), decide)
	default:
		return errWouldSplit(fmt.Sprintf("%s names %d servers", c.by, c.size), c)
	}
	return nil
}

// errWouldSplit refuses a start. c is zero if no variable names the servers or their number.
func errWouldSplit(cause string, c cluster) error {
	join := cmp.Or(strings.Join(peerAddresses(c.servers), ","), fmt.Sprintf("HOST:%d of every node, separated by commas", peerPort))
	size, alone := "the number of nodes", "set MODE=standalone"
	if c.size > 0 {
		size, alone = fmt.Sprint(c.size), "remove "+c.by+" or "+alone
	}
	return fmt.Errorf(`%s, but --join is not set, so each would start a cluster of its own. Set on every node:
  ROLLCALL_JOIN=%s (--join)
  ROLLCALL_BOOTSTRAP_EXPECT=%s (--bootstrap-expect)
  ROLLCALL_ADVERTISE=the node's own address in that list (--advertise)
  ROLLCALL_CLUSTER_SECRET_FILE=a file from "rollcall secret", the same on all (--cluster-secret-file)
For one node alone, %s`, cause, join, size, alone)
}

// peerPort is rollcall's default.
const peerPort = 7848

// peerAddresses gives servers on the same host consecutive ports.
func peerAddresses(servers []string) (peers []string) {
	onHost := map[string]int{}
	for _, server := range servers {
		host, _, err := net.SplitHostPort(server)
		if err != nil {
			host = strings.Trim(server, "[]")
		}
		peers = append(peers, net.JoinHostPort(host, fmt.Sprint(peerPort+onHost[host])))
		onHost[host]++
	}
	return peers
}

func (d *Decision) decideDatabase(env Env, n Node) {
	const until = "configurations are unavailable to clients until `rollcall configs import`, `rollcall import --configs` " +
		"or `rollcall configs hold --release`"
	switch by := env.database(); {
	case n.AwaitImport != nil:
		if *n.AwaitImport && by != "" && n.Empty {
			d.AwaitImport, d.Save = true, true
		}
	case by != "" && n.Empty:
		d.AwaitImport, d.Save, d.WaitBy = true, true, by
		d.warn("%s is set, but rollcall reads no database: in a new cluster, %s", by, until)
	case d.AwaitImport:
		d.WaitBy = FileName
		d.Reminder = "this node first started with Nacos' database variables, so " + until + " has run once; `rollcall configs hold` shows whether it has"
	case by != "":
		d.warn("%s is ignored: rollcall reads no database, and serves the configurations in its data directory", by)
	case n.Empty && env.embedded() != "":
		d.Protect, d.Save = true, true
		d.warn("with %s, Nacos has its configurations in an embedded database, which rollcall does not read. In a new cluster, missing %s. "+
			"--await-import=false (ROLLCALL_AWAIT_IMPORT) starts a cluster without this protection", env.embedded(), until)
	}
}
