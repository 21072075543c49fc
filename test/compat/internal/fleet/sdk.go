package main

import (
	"slices"
	"time"
)

// pushLag is how long a connected consumer may take to learn of a change. It covers the 3 s in which a
// deregistration ends claims on lost nodes, an election, and a busy machine.
const pushLag = 8 * time.Second

// profile holds the timers of an SDK that the test has to respect.
type profile struct {
	heartbeats bool          // it speaks HTTP, and polls
	configOnly bool          // its agent has no naming client
	lag        time.Duration // see judge.Consumer
	redoLimit  time.Duration // the longest gap after its connection closes
	pauseLimit time.Duration // the longest pause that must go unnoticed
}

// sdk is a kind of client and the command that starts its agent.
type sdk struct {
	name, command string
	profile
}

// namingSDKs are those that provide and consume services.
func (s settings) namingSDKs() []sdk {
	return slices.DeleteFunc(slices.Clone(s.sdks), func(k sdk) bool { return k.configOnly })
}

var (
	// Java registers again within 3 s and Go at once; the rest is for a node fault that follows.
	prompt = profile{lag: pushLag, redoLimit: 25 * time.Second, pauseLimit: 10 * time.Second}
	// Python registers again on a 30 s timer, and skips a turn when it is disconnected just then.
	python = profile{lag: pushLag, redoLimit: 70 * time.Second, pauseLimit: 10 * time.Second}
	// Java 1.4 polls every 10 s and discards the first response after a push, so a lost UDP push takes 20 s
	// to repair. Its instances are unhealthy 15 s after a heartbeat, which it sends every 5 s.
	java1 = profile{heartbeats: true, lag: 20*time.Second + pushLag, pauseLimit: 7 * time.Second}
	// These two only listen to configurations.
	longPoll = profile{heartbeats: true, configOnly: true, pauseLimit: 10 * time.Second}

	profiles = map[string]profile{"java-1": java1, "java-2": prompt, "java-3": prompt, "go-v2": prompt, "py-2": python, "py-3": python,
		"py-1": longPoll, "node": longPoll}
)
