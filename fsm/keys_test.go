package fsm

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

const keyGrace = 3600 * second

func keyOf(letter string) string { return strings.Repeat(letter, 32) }

// rotatedAt is about when a script begins.
const rotatedAt = 1_000_000

func rotate(of, next string, grace int64) rotation.Change {
	return rotation.Change{Of: keyring.PrintOf(of), Next: next, GraceMs: grace, At: rotatedAt}
}

func exposed(key string) rotation.Change { return rotate(key, "", 0) }

func accessKey(name string) command.TokenCreate {
	t := testToken(name)
	t.Signs = true
	return command.TokenCreate{Token: t}
}

func richKeys(t testing.TB) *node {
	n := richKeeps(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelKeyRotation}, accessKey("signer"), rotate(testAuthKey, keyOf("b"), 0),
		exposed(keyOf("b")), rotate(keyOf("b"), keyOf("c"), keyGrace), exposed(keyOf("c"))))
	return n
}

// keyed is a cluster whose first key is keyOf(letter).
func keyed(t *testing.T, name, letter string) *node {
	n := clusterNamed(t, name)
	n.ok(command.AuthInit{Key: keyOf(letter), Admin: testUser("admin")})
	return n
}

// wantKeys compares the letters of the present key and of the replaced ones that are accepted.
func (n *node) wantKeys(want string) {
	n.tb.Helper()
	a := n.Accounts()
	got := a.Key[:1]
	for _, old := range a.Keys.Replaced {
		if old.Accepted(n.LastTime()) {
			got += old.Key[:1]
		}
	}
	if got != want {
		n.tb.Errorf("the accepted keys are %q, want %q", got, want)
	}
	again := newFSM(n.tb, Options{})
	load(n.tb, again, save(n.tb, n.FSM))
	if contents(n.tb, again) != contents(n.tb, n.FSM) {
		n.tb.Error("a snapshot holds another state")
	}
}

func (n *node) secretOf(name string) string {
	a := n.Accounts()
	return a.Keys.SecretOf(a.Key, name, a.Token(name).Verifier)
}

func (n *node) restoreExactly(file []byte) {
	n.tb.Helper()
	n.all(restoreSteps("r"+strconv.FormatUint(n.index, 10), file, false)...)
}

func TestLevels_Keys(t *testing.T) {
	first := command.AuthInit{Key: keyOf("a"), Admin: testUser("admin")}
	fromLevel(t, command.LevelKeyRotation, "the key can be replaced", func(n *node) bool {
		n.ok(first)
		return n.do(rotate(keyOf("a"), keyOf("b"), 0)).Err == nil
	})
	fromLevel(t, command.LevelKeyRotation, "the key can be marked", func(n *node) bool {
		n.ok(first)
		return n.do(exposed(keyOf("a"))).Err == nil
	})
}

func TestKeys_OnePlanReplacesOneKey(t *testing.T) {
	clusterNamed(t, "open").refused(rotate("", keyOf("b"), 0), registry.ErrInvalid)
	n := keyed(t, "own", "a")
	first := rotate(keyOf("a"), keyOf("b"), keyGrace)
	if !n.ok(first).Changed || n.ok(first).Changed {
		t.Error("only the first of two equal commands is a change")
	}
	n.refused(rotate(keyOf("a"), keyOf("c"), 0), registry.ErrGuardFailed)
	n.refused(exposed(keyOf("a")), registry.ErrGuardFailed)
	n.refused(rotate(keyOf("b"), keyOf("a"), 0), registry.ErrInvalid)
	n.refused(rotate(keyOf("b"), "short", 0), registry.ErrInvalid)
	n.wantKeys("ba")
}

func TestKeys_EachGraceRunsToItsOwnEnd(t *testing.T) {
	n := keyed(t, "own", "a")
	n.all(rotate(keyOf("a"), keyOf("b"), keyGrace), rotate(keyOf("b"), keyOf("c"), 60*second))
	n.wantKeys("cab")
	n.time += 60 * second
	later := rotate(keyOf("c"), keyOf("d"), 1<<62)
	later.At = n.time
	n.ok(later)
	n.wantKeys("dac")
	if b := n.Accounts().Keys.Replaced[1]; b.Key != "" || b.Ended {
		t.Errorf("after its grace the key is %+v", b)
	}
	n.ok(rotate(keyOf("d"), keyOf("e"), 0))
	n.wantKeys("e")
	if slices.ContainsFunc(n.Accounts().Keys.Replaced, func(old keyring.Replaced) bool { return !old.Ended }) {
		t.Error("a key has not ended")
	}
}

func TestKeys_AGraceIgnoresThatTheLogsClockIsAhead(t *testing.T) {
	n := keyed(t, "own", "a")
	n.time += 10 * 365 * 24 * 3600 * second
	n.ok(rotate(keyOf("a"), keyOf("b"), keyGrace))
	if until := n.Accounts().Keys.Replaced[0].Until; until != rotatedAt+keyGrace {
		t.Errorf("the grace ends %d s after the rotation", (until-rotatedAt)/second)
	}
}

func TestKeys_AKeyThatARestoreDisplacedReturnsOnlyUntilTheNextRotation(t *testing.T) {
	n := keyed(t, "own", "a")
	undo := save(t, n.FSM)
	foreign := save(t, keyed(t, "other", "y").FSM)
	n.restoreExactly(foreign)
	n.wantKeys("y")
	n.restoreExactly(undo)
	n.wantKeys("a")

	n.restoreExactly(foreign)
	n.ok(rotate(keyOf("y"), keyOf("z"), 0))
	n.restoreExactly(undo)
	n.wantKeys("z")
}

func TestKeys_AnUndoBringsBackARunningGraceAndTheMarkOfExposure(t *testing.T) {
	n := keyed(t, "own", "a")
	n.ok(rotate(keyOf("a"), keyOf("b"), keyGrace))
	undo := save(t, n.FSM)
	n.ok(exposed(keyOf("b")))
	n.restoreExactly(save(t, keyed(t, "other", "y").FSM))
	n.wantKeys("y")
	n.restoreExactly(undo)
	n.wantKeys("ba")
	if !n.Accounts().Keys.Exposed {
		t.Error("the key no longer counts as exposed")
	}
}

func TestKeys_TheLimitOfGracesDoesNotStopAnEnd(t *testing.T) {
	n := keyed(t, "own", "0")
	for i := range rotation.MaxAccepted {
		n.ok(rotate(n.Accounts().Key, keyOf(strconv.Itoa(i+1)), keyGrace))
	}
	n.refused(rotate(n.Accounts().Key, keyOf("x"), keyGrace), registry.ErrInvalid)
	n.ok(rotate(n.Accounts().Key, keyOf("x"), 0))
	n.wantKeys("x")
}

func TestKeys_AnAccessKeyKeepsItsSecretUntilItIsRevoked(t *testing.T) {
	n := keyed(t, "own", "a")
	n.ok(accessKey("ci"))
	secret := n.secretOf("ci")
	file := save(t, n.FSM)
	n.all(rotate(keyOf("a"), keyOf("b"), keyGrace), rotate(keyOf("b"), keyOf("c"), 0))
	if n.secretOf("ci") != secret {
		t.Error("the secret has changed")
	}
	n.all(command.TokenRevoke{Name: "ci"}, accessKey("ci"))
	if n.secretOf("ci") == secret || len(n.Accounts().Keys.Secrets) > 0 {
		t.Error("a new access key of the same name has the old secret")
	}
	n.restoreExactly(file)
	n.wantKeys("c")
	if n.secretOf("ci") != secret || len(n.Accounts().Keys.Secrets) != 1 {
		t.Error("the restored access key has another secret, or is not listed")
	}
}

func TestKeys_ARestoreBringsBackNoKeyAndNoGrace(t *testing.T) {
	n := keyed(t, "own", "a")
	n.ok(exposed(keyOf("a")))
	first := save(t, n.FSM)
	n.ok(rotate(keyOf("a"), keyOf("b"), keyGrace))
	inGrace := save(t, n.FSM)
	n.restoreExactly(first)
	n.wantKeys("ba")

	n.ok(rotate(keyOf("b"), keyOf("c"), 0))
	for _, file := range [][]byte{first, inGrace} {
		n.restoreExactly(file)
		n.wantKeys("c")
		if n.Accounts().Keys.Exposed {
			t.Error("the mark of a replaced key has passed to the present one")
		}
	}

	copied := keyed(t, "copy", "x")
	copied.restoreExactly(first)
	n.restoreExactly(save(t, copied.FSM))
	n.wantKeys("c")
	copied.ok(rotate(keyOf("a"), keyOf("y"), keyGrace))
	n.restoreExactly(save(t, copied.FSM))
	n.wantKeys("y")
	n.restoreExactly(inGrace)
	n.wantKeys("y")
}

func TestKeys_ARebuiltClusterAdoptsTheBackupsKeys(t *testing.T) {
	lost := keyed(t, "lost", "a")
	leaked := save(t, lost.FSM)
	lost.all(rotate(keyOf("a"), keyOf("b"), 0), rotate(keyOf("b"), keyOf("c"), keyGrace))
	n := keyed(t, "new", "x")
	n.all(rotate(keyOf("x"), keyOf("y"), keyGrace), exposed(keyOf("y")))
	n.restoreExactly(save(t, lost.FSM))
	n.wantKeys("cb")
	if n.Accounts().Keys.Exposed {
		t.Error("the mark of the cluster's own key has passed to the backup's")
	}
	n.restoreExactly(leaked)
	n.wantKeys("cb")
}

func TestKeys_ARestoreDoesNotClearTheMark(t *testing.T) {
	n := keyed(t, "own", "a")
	file := save(t, n.FSM)
	n.ok(exposed(keyOf("a")))
	n.restoreExactly(file)
	if !n.Accounts().Keys.Exposed {
		t.Error("the key is no longer marked")
	}
}
