// Command gov1 checks rollcall with the unmodified Go client of the 1.x line,
// github.com/nacos-group/nacos-sdk-go.
package main

import (
	"fmt"
	"os"

	"github.com/rollcall-io/rollcall/test/compat/probe"
)

func main() {
	s := &suite{World: probe.Open()}
	if len(os.Args) > 1 && os.Args[1] == "hold" {
		hold(s)
		return
	}
	push, lifecycle, lists, names, faults := pushChecks{s}, lifecycleChecks{s}, listChecks{s}, nameChecks{s}, faultChecks{s}
	failed := probe.RunAll([]probe.Check{
		{Phase: -3, Name: "push of each change through another node", Run: push.pushed},
		{Phase: -2, Name: "push when the last instance leaves", Run: push.lastPushed},
		{Phase: -1, Name: "push by another node when the one asked is killed", Run: push.askedKilled},
		{Name: "register, list on every node, deregister", Run: lifecycle.registerListDeregister},
		{Name: "beats keep an instance healthy beyond its timeouts", Run: lifecycle.beatsKeepAlive},
		{Name: "a killed client's instance turns unhealthy, then leaves", Run: lifecycle.killedClientLeaves},
		{Name: "select leaves out disabled, unhealthy and weightless instances", Run: lists.selection},
		{Name: "select one follows the weights", Run: lists.selectOne},
		{Name: "metadata with ; % + & quotes and other scripts comes back", Run: lists.metadata},
		{Name: "update changes weight and metadata, and beats keep them", Run: lists.update},
		{Name: "no deregistered instance comes back with a beat in flight", Run: lifecycle.noResurrection},
		{Name: "an instance removed by hand returns with its beats", Run: lifecycle.returnsAfterRemoval},
		{Name: "registered again right after deregistration, it stays", Run: lifecycle.registerAgain},
		{Name: "300 instances of one service", Run: lists.threeHundred},
		{Name: "namespaces and groups are apart", Run: names.apart},
		{Name: "clusters of one service", Run: names.clusters},
		{Name: "service list with pages", Run: names.servicePages},
		{Name: "persistent instance without beats", Run: lifecycle.persistent},
		{Name: "subscription told of each change", Run: names.subscription},
		{Name: "all gone: the list kept or emptied, as configured", Run: lists.allGone},
		{Phase: 1, Name: "leader killed under 200 beating instances", Run: faults.leaderKilled},
		{Phase: 2, Name: "rolling restart while clients register", Run: faults.rollingRestart},
		{Phase: 3, Name: "without a majority: reads go on, writes fail fast, all returns", Run: faults.noMajority},
	})
	if s.Unrest {
		probe.Note("%d calls were repeated", s.retried.Load())
	}
	if failed > 0 {
		fmt.Println("note", failed, "failed")
	}
}
