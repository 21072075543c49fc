package state

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const testAuthKey = "0123456789abcdef0123456789abcdef"

func testUser(name string) account.User {
	return account.User{Name: name, Hash: "$2a$10$" + strings.Repeat("x", 53)}
}

// A snapshot's records of accounts are checked like all others.
func TestAccounts_BadRecords(t *testing.T) {
	alice := codec.Record{Kind: codec.RecordUser, User: testUser("alice")}
	for name, records := range map[string][]codec.Record{
		"twice":           {alice, alice},
		"no hash":         {{Kind: codec.RecordUser, User: account.User{Name: "alice"}}},
		"role of nobody":  {alice, {Kind: codec.RecordBinding, Binding: account.RoleBinding{Role: "ops", User: "bob"}}},
		"unsorted":        {{Kind: codec.RecordUser, User: testUser("bob")}, alice},
		"permission":      {{Kind: codec.RecordPermission, Permission: account.Permission{Role: "r", Resource: "x", Action: "all"}}},
		"bad token":       {{Kind: codec.RecordAPIToken, APIToken: &account.APIToken{Name: "ci"}}},
		"stray log-outs":  {alice, {Kind: codec.RecordLogouts, Logouts: &account.Logouts{User: "bob"}}},
		"no account":      {{Kind: codec.RecordMinute}},
		"short key":       {{Kind: codec.RecordAuthKey, AuthKey: "k"}},
		"a key and a key": {{Kind: codec.RecordAuthKey, AuthKey: testAuthKey}, {Kind: codec.RecordAuthKey, AuthKey: testAuthKey}},
	} {
		b := newBuilder(codec.SnapshotHeader{Level: codec.Level})
		var err error
		for _, r := range records {
			if err == nil {
				err = b.account(r)
			}
		}
		if err == nil {
			t.Errorf("%s: taken", name)
		}
	}
}

func TestBuilder_LackOfARecord(t *testing.T) {
	for _, records := range []uint64{2, 3} {
		b := newBuilder(codec.SnapshotHeader{ClusterID: "c", Level: 1})
		globals := codec.AppendGlobals(nil, codec.Globals{ClusterID: "c", Level: 1})
		switches := codec.AppendSwitches(nil, registry.DefaultSwitches())
		if err := b.block(codec.AppendRecord(codec.AppendRecord(nil, globals), switches)); err != nil {
			t.Fatal(err)
		}
		err := b.finish(codec.SnapshotTrailer{Records: records, Digest: b.state.Sum.Digest()})
		if (err == nil) != (records == 2) {
			t.Errorf("a file of 2 records that should have %d: %v", records, err)
		}
	}
}
