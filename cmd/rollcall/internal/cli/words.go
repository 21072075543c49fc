package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// This file has the words that users bring from kubectl, consul and etcdctl.

// noun has the names of what a command shows. Its aliases work, and its other words only suggest it, also without their last s.
// A command that takes arguments has no alias: "instance delete orders" would list a service named delete, and exit with 0.
type noun struct{ command, aliases, others string }

var nouns = []noun{
	{"accounts", "account users user", "acls auth sa serviceaccounts"},
	{"accounts roles", "", "roles permissions policies policy grants bindings rolebindings"},
	{"ai", "", "mcp agents"},
	{"apps", "", "applications deployments"},
	{"audit", "", "audits logins"},
	{"backup", "backups snapshot", "snapshots"},
	{"clients", "client", "connections sessions"},
	{"configs", "config cm kv", "configmaps configurations cfg keys rollouts"},
	{"configs drafts", "", "drafts approvals"},
	{"contexts", "context ctx", "get-contexts current-context"},
	{"events", "", "ev"},
	{"health", "", "ping"},
	{"instances", "", "pods po endpoints ep"},
	{"members", "member", "nodes peers clusters operator raft leader"},
	{"namespaces", "namespace ns", "tenants"},
	{"overrides", "", "drains"},
	{"problems", "", "alarms alerts checks"},
	{"quotas", "quota", "top limits usage resourcequotas"},
	{"services", "svc", "catalog"},
	{"status", "", "cluster-info"},
	{"subscribers", "", "consumers"},
	{"switches", "switch", "settings"},
	{"tls", "", "certs certificates"},
	{"tokens", "token", ""},
	{"version", "", "about"},
	{"webhooks", "webhook", "hooks"},
	{"whoami", "", "can-i"},
}

// effect is what a verb asks for.
type effect int

const (
	changes effect = iota
	reads
	lists // it reads, and a list will do
)

// verb has words for one action, which are never aliases, and the commands for it, with commas. None may do more than the words ask for.
// A command is for the noun that it begins with, or for that of NOUN=COMMAND. Without a noun the first three are suggested.
type verb struct {
	effect          effect
	words, commands string
}

var verbs = []verb{
	{lists, "list ls search find", "services, instances, configs, backup inspect"},
	{lists, "get show describe inspect view read cat see", "configs get, services=service, instances, services, accounts explain, backup inspect"},
	{lists, "status info stats", "status, backup inspect, configs listeners, services=service"},
	{reads, "logs log tail monitor", "instances=events, accounts=audit, configs history, services=events"},
	{reads, "history revisions versions", "configs history, instances=events, services=events"},
	{reads, "watch", "services=watch, instances=watch"},
	{reads, "budget changes compare debug diff doctor explain export help listeners service store verify", ""},
	{changes, "create add new", "instances=register, configs set NAME --if-revision 0, namespaces create, services set, accounts create, tokens create, " +
		"backup save, quotas set, tls init, contexts=login, accounts roles=accounts grant, accounts roles=accounts bind, members=serve --join"},
	{changes, "set put write update publish patch", "configs set, instances=set, services set, namespaces set, quotas set, switches set"},
	{changes, "edit", "configs edit, instances=set, services set, namespaces set, quotas set, switches set"},
	{changes, "register", "instances=register, services=register"},
	{changes, "drain cordon maint disable", "instances=drain, services=drain, members=drain"},
	{changes, "undrain uncordon enable", "instances=undrain, services=undrain, members=undrain"},
	{changes, "undo revert", "configs rollback, instances=undrain"},
	{changes, "restore", "configs rollback, backup restore"},
	{changes, "undelete", "configs rollback"},
	{changes, "beta gray canary", "configs set NAME --gray-ips IP"},
	{changes, "stop end", ""},
	{changes, "approve accept", "configs approve, configs drafts=configs approve"},
	{changes, "copy cp", "configs clone"},
	{changes, "use use-context", "contexts use, configs=contexts use"},
	{changes, "login signin", "accounts=login"},
	{changes, "grant grant-permission", "accounts grant, accounts roles=accounts grant"},
	{changes, "passwd", "accounts password"},
	{changes, "agent server start run", "serve"},
	{changes, "join", "members=serve --join"},
	{changes, "move-leader", "members transfer-leader"},
	{changes, deletingWords, "configs delete, instances=deregister, services delete, namespaces delete, " +
		"accounts delete, tokens revoke, members remove, quotas delete, contexts delete, " +
		"configs drafts=configs discard, accounts roles=accounts revoke, accounts roles=accounts unbind, overrides=set --clear"},
	{changes, "unset", "overrides=set --clear, instances=set --clear, quotas delete"},
	{changes, "deregister unregister", "instances=deregister, services=deregister"},
	{changes, "leave force-leave", "members remove"},
	{changes, "abort cancel", "configs delete NAME --gray GRAY, configs discard, configs drafts=configs discard"},
	{changes, "discard reject deny decline", "configs discard, configs drafts=configs discard"},
}

const deletingWords = "delete del rm remove destroy drop erase purge"

// removal returns the command for deleting a part of something, or nothing. The one for the whole would delete too much.
func removal(verb, part string) string {
	switch {
	case !among(verb, deletingWords+" stop end abort cancel"):
		return ""
	case among(part, "drain drains"):
		return "undrain"
	case among(part, "gray grays grey beta betas canary tag rollout rollouts"):
		return "configs delete NAME --gray GRAY"
	case among(part, "history revisions") && among(verb, deletingWords):
		return "configs trim NAME"
	case part == "revision": // no command removes just one
		return "configs history"
	}
	return ""
}

// flags has the flag, perhaps with its value, for each name that users try instead. Of several, the first that a command has counts.
var flags = map[string]string{
	"unhealthy": "health unhealthy", "healthy": "health healthy", "state": "health", "status": "health",
	"beta": "gray-ips, gray", "beta-ips": "gray-ips", "ip": "address", "address": "ip", "by": "author", "author": "by", "tenant": "namespace",
}

// flagFor returns the flag of cmd that a name stands for, or nothing.
func flagFor(cmd *cobra.Command, name string) string {
	for flag := range strings.SplitSeq(flags[name], ", ") {
		own, _, _ := strings.Cut(flag, " ")
		if cmd.Flag(own) != nil {
			return flag
		}
	}
	return ""
}

// nounOf returns the command that shows what a word names, or nil.
func nounOf(root *cobra.Command, word string) *cobra.Command {
	for _, n := range nouns {
		names := append(strings.Fields(n.aliases+" "+n.others), n.command)
		singular := slices.Contains(names, word+"s") && verbOf(word).commands == "" // drain is no form of drains
		if !singular && !slices.Contains(names, word) {
			continue
		}
		cmd, _, _ := root.Find(strings.Fields(n.command))
		if cmd != root {
			return cmd
		}
	}
	return nil
}

// verbOf is zero for a word that is no verb.
func verbOf(word string) verb {
	for _, v := range verbs {
		if among(word, v.words) {
			return v
		}
	}
	return verb{}
}

// commandsFor returns those for the command of a noun, or for "" all.
func (v verb) commandsFor(subject string) (commands []string) {
	for entry := range strings.SplitSeq(v.commands, ", ") {
		owner, command, explicit := strings.Cut(entry, "=")
		if !explicit {
			owner, _, _ = strings.Cut(entry, " ")
			command = entry
		}
		applies := subject == "" || subject == owner
		if applies && command != "" && !slices.Contains(commands, command) {
			commands = append(commands, command)
		}
	}
	return commands
}

// readingWords returns the words that ask for no change, the names of such commands among them.
func readingWords() (words []string) {
	for _, v := range verbs {
		if v.effect != changes {
			words = append(words, strings.Fields(v.words)...)
		}
	}
	for _, n := range nouns {
		words = append(words, strings.Fields(n.command+" "+n.aliases+" "+n.others)...)
	}
	return words
}
