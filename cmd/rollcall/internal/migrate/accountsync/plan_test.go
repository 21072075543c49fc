package accountsync

import (
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/pwhash"
)

var (
	theirHash = "$2a$04$" + strings.Repeat("n", 53)
	ourHash   = "$2a$04$" + strings.Repeat("r", 53)
	userNames = []string{"admin", "ann", "bob", "LDAP_eve"}
	roleNames = []string{"dev", "ops", account.RoleAdmin}
)

// nacosAllows is a model of Nacos' check of one permission.
func nacosAllows(p account.Permission, v Version, r auth.Resource, action auth.Action) bool {
	pattern := strings.ReplaceAll(p.Resource, "*", ".*")
	if v.Major < 3 && r.Namespace == "public" {
		r.Namespace = ""
	} else if v.Major >= 3 && strings.HasPrefix(pattern, ":") {
		pattern = "public" + pattern
	}
	matches, _ := regexp.MatchString("^(?:"+pattern+")$", r.Namespace+":"+r.Group+":"+[]string{"naming/", "config/"}[r.Kind]+r.Service)
	return matches && strings.ContainsRune(p.Action, rune(action))
}

func resources() (all []auth.Resource) {
	for _, namespace := range []string{"public", "prod"} {
		for _, name := range []string{"a", "ab", "a.b", "a+", "a:::b", "*"} {
			all = append(all, auth.Config(namespace, "G", name), auth.Resource{Namespace: namespace, Group: "G", Service: name})
		}
	}
	return all
}

func TestTranslate_GivesWhatNacosDidOrSaysWhyItIsLess(t *testing.T) {
	for _, v := range []Version{{2, 5}, {3, 0}} {
		for _, namespace := range []string{"", "public", "prod", "*", "p*", ".*", "(prod|dev)"} {
			for _, rest := range []string{"*", "*:*", "G:naming/*", "*:config/a.b", "*:config/a.*", "*:config/a+", "config/a*", ".*:.*", "H:*"} {
				for _, action := range []string{"r", "wr", "write", "RW"} {
					checkTranslation(t, account.Permission{Role: "dev", Resource: namespace + ":" + rest, Action: action}, v)
				}
			}
		}
	}
}

func checkTranslation(t *testing.T, p account.Permission, v Version) {
	got := translate(p, v)
	a := &account.Accounts{Bindings: []account.RoleBinding{{Role: "dev", User: "ann"}}, Permissions: got.rights.permissions("dev")}
	for _, r := range resources() {
		for _, action := range []auth.Action{auth.Read, auth.Write} {
			if there, here := nacosAllows(p, v, r, action), auth.Allowed(a, "ann", r, action); here && !there || there && !here && got.remark == "" {
				t.Errorf("%v of Nacos %v, %c on %v: there %t, here %t", p, v, action, r, there, here)
				return
			}
		}
	}
}

// drawAccounts has few names, so that the two sides meet. What the rules refuse stays out.
func drawAccounts(t *rapid.T, hashes ...string) *account.Accounts {
	a := &account.Accounts{}
	for range rapid.IntRange(0, 14).Draw(t, "changes") {
		user, role := rapid.SampledFrom(userNames).Draw(t, "user"), rapid.SampledFrom(roleNames).Draw(t, "role")
		a, _ = a.AddUser(account.User{Name: user, Hash: rapid.SampledFrom(hashes).Draw(t, "hash")})
		switch {
		case rapid.Bool().Draw(t, "permission"):
			a, _ = a.Allow(account.Permission{Role: role, Resource: rapid.SampledFrom([]string{":*:*", "public:*:*", "prod:*:*"}).Draw(t, "resource"),
				Action: rapid.SampledFrom([]string{"r", "rw"}).Draw(t, "action")})
		case role == account.RoleAdmin:
			a, _ = a.SetAdmin(user, true)
		default:
			a, _ = a.Grant(account.RoleBinding{Role: role, User: user})
		}
	}
	return a
}

func targetOf(a *account.Accounts) *Target {
	var users []apiv1.User
	var fingerprints []apiv1.UserFingerprint
	var roles []apiv1.Role
	for _, u := range a.Users {
		users, fingerprints = append(users, view.User(a, u.Name)), append(fingerprints, apiv1.UserFingerprint{User: u.Name, Fingerprint: pwhash.Fingerprint(u.Hash)})
	}
	for _, role := range roleNames {
		roles = append(roles, view.Role(a, role))
	}
	return newTarget(users, fingerprints, roles)
}

// after makes steps by the server's rules.
func after(t *rapid.T, a *account.Accounts, steps ...Step) *account.Accounts {
	for _, s := range steps {
		q, deletes := s.Request.Query, s.Request.Method == http.MethodDelete
		b := account.RoleBinding{Role: q.Get("role"), User: q.Get("user")}
		p := account.Permission{Role: b.Role, Resource: q.Get("resource"), Action: q.Get("action")}
		var err error
		switch body, _ := s.Request.Body.(apiv1.ImportedUser); {
		case s.Kind == KindPassword:
			a, err = a.SetUser(account.User{Name: body.User, Hash: body.Hash})
		case s.Kind == KindUser && deletes:
			a, err = a.DropUser(b.User)
		case s.Kind == KindUser:
			a, err = a.AddUser(account.User{Name: body.User, Hash: account.NoPassword})
		case b.Role == account.RoleAdmin:
			a, err = a.SetAdmin(b.User, !deletes)
		case s.Kind == KindRole && deletes:
			a, err = a.Revoke(b)
		case s.Kind == KindRole:
			a, err = a.Grant(b)
		case deletes:
			a = a.Forbid(p)
		default:
			a, err = a.Allow(p)
		}
		if err != nil {
			t.Fatalf("%s %s %s: %v", s.Request.Method, s.Kind, s.Name, err)
		}
	}
	return a
}

func access(a *account.Accounts, user string) (all []string) {
	for _, namespace := range []string{"public", "prod", "for-administrators"} {
		for _, action := range []auth.Action{auth.Read, auth.Write} {
			if auth.Allowed(a, user, auth.Namespace(namespace), action) {
				all = append(all, fmt.Sprintf("%s=%c", namespace, action))
			}
		}
	}
	return all
}

func never(string) bool { return false }

func TestPlan_GrantsNoMoreAtAnyStepAndContinuesAfterEach(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		theirs, before := drawAccounts(t, theirHash), drawAccounts(t, ourHash, account.NoPassword)
		source := NewSource(Rows{theirs.Users, theirs.Bindings, theirs.Permissions}, Version{Major: 3})
		choices := Choices{Admins: rapid.SliceOfN(rapid.SampledFrom(userNames), 0, 2).Draw(t, "admins")}
		predicted := targetOf(before)
		steps := Plan(source, predicted, choices)
		whole := after(t, before, steps...)
		if got, want := Compare(source, targetOf(whole), never), Compare(source, predicted, never); !slices.Equal(got, want) {
			t.Fatalf("the dry run says %v, and the import leaves %v", want, got)
		}
		for done := range len(steps) + 1 {
			now := after(t, before, steps[:done]...)
			for _, u := range now.Users {
				old, _ := before.User(u.Name)
				switch {
				case old.Hash == ourHash && (u != old || !slices.Equal(access(now, u.Name), access(before, u.Name))):
					t.Fatalf("step %d changes rollcall's own user %s", done, u.Name)
				case u.Hash == theirHash && (u.Name == "LDAP_eve" || len(without(access(now, u.Name), access(theirs, u.Name))) > 0):
					t.Fatalf("after step %d %s has %v", done, u.Name, access(now, u.Name))
				case auth.Admin(now, u.Name) && !auth.Admin(before, u.Name) && !slices.Contains(choices.Admins, u.Name):
					t.Fatalf("%s became an administrator", u.Name)
				}
			}
			if resumed := after(t, now, Plan(source, targetOf(now), choices)...); !reflect.DeepEqual(resumed, whole) {
				t.Fatalf("continued after %d steps: %+v, want %+v", done, resumed, whole)
			}
		}
	})
}

func TestPlan_TakeGrantsNoMoreAndOtherAccessIsNamed(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		theirs, ours := drawAccounts(t, theirHash), drawAccounts(t, ourHash, account.NoPassword)
		source, take := NewSource(Rows{theirs.Users, theirs.Bindings, theirs.Permissions}, Version{Major: 3}), map[string]bool{}
		ours = after(t, ours, Plan(source, targetOf(ours), Choices{})...)
		for _, f := range Compare(source, targetOf(ours), never) {
			take[ID(f.Kind, f.Name)] = rapid.Bool().Draw(t, "take")
		}
		for _, step := range Plan(source, targetOf(ours), Choices{Take: take}) {
			ours = after(t, ours, step)
			for _, u := range ours.Users {
				if u.Hash == theirHash && len(without(access(ours, u.Name), access(theirs, u.Name))) > 0 {
					t.Fatalf("after %s %s, %s has %v", step.Kind, step.Name, u.Name, access(ours, u.Name))
				}
			}
		}
		found := Compare(source, targetOf(ours), never)
		for _, u := range theirs.Users {
			here, _ := ours.User(u.Name)
			named := slices.ContainsFunc(found, func(f Finding) bool { return f.Name == u.Name || theirs.Has(u.Name, f.Name) })
			if !named && (here != u || !slices.Equal(access(ours, u.Name), access(theirs, u.Name))) {
				t.Fatalf("%s differs, and is not among %v", u.Name, found)
			}
		}
	})
}

func TestRights_SpellTheActionsOfDraftsAsTheyAreGranted(t *testing.T) {
	if got := rightsOf(account.Permission{Resource: "prod:*", Action: "rda"}).texts(); len(got) != 1 || got[0] != "prod:*=rda" {
		t.Errorf("%q", got)
	}
}
