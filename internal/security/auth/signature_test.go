package auth

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func (w *world) accessKey(t *testing.T, name, action, configAction string, namespaces ...string) (secret string) {
	t.Helper()
	token := account.APIToken{Name: name, Signs: true, Namespaces: namespaces, Action: action, ConfigAction: configAction,
		Expires: w.clock.Add(time.Hour).UnixMilli()}
	secret = w.Mint(&token)
	w.apply(t, command.TokenCreate{Token: token})
	return secret
}

// signedConfig is a request that names tenant and group, and whose client signed prefix and the time.
func signedConfig(ak, sk string, at time.Time, prefix, tenant, group string) Credentials {
	stamp := fmt.Sprint(at.UnixMilli())
	h := http.Header{}
	h.Set("Spas-AccessKey", ak)
	h.Set("timeStamp", stamp)
	h.Set("Spas-Signature", macOf([]byte(sk), prefix+stamp))
	return Credentials{Signature: account.ConfigSignature(h.Get, tenant, group)}
}

// The signatures are those that the Java SDK 2.5.1 sent.
func TestConfigSignature_TextsOfTheJavaSDK(t *testing.T) {
	for data, mac := range map[string]string{
		"dev+SHOP+1798199477629": "vyX3HXzK2ZyaZbnJUGYsTPZKeRY=",
		"dev++1798199476456":     "e+lNv9mYUhb0g6HtgJrTFGlOtaw=",
	} {
		if what := readSigned(data); !what.matches([]byte("sample-secret"), mac) || what.matches([]byte("other"), mac) {
			t.Errorf("%s is read as %+v", data, what)
		}
	}
}

func TestConfigSignature_CoversWhatItNames(t *testing.T) {
	w := newWorld(t)
	sk := w.accessKey(t, "ak", "rw", "rw", "dev", "public")
	dev := Config("dev", "G", "a")
	for what, row := range map[string]struct {
		prefix, tenant, group string
		action                Action
		on                    Resource
		want                  error
	}{
		"publish":                {"dev+G+", "dev", "G", Write, dev, nil},
		"no tenant":              {"G+", "", "G", Write, Config("public", "G", "a"), nil},
		"public":                 {"public+G+", "public", "G", Write, Config("public", "G", "a"), nil},
		"listen":                 {"", "dev", "", Read, dev, nil},
		"listen with the tenant": {"dev+", "dev", "", Read, dev, nil},
		"search of the Go SDK":   {"dev++", "dev", "", Read, Config("dev", Any, Any), nil},
		"a listen's for a write": {"", "", "", Write, dev, ErrSignatureInvalid},
		"a listen's for a query": {"", "dev", "G", Read, dev, ErrSignatureInvalid},
		"another group":          {"dev+G+", "dev", "G", Read, Config("dev", "H", "a"), ErrSignatureInvalid},
		"another namespace":      {"G+", "", "G", Read, dev, ErrSignatureInvalid},
		"a query's for a listen": {"G+", "G", "", Read, dev, ErrSignatureInvalid},
		"a search elsewhere":     {"public++", "public", "", Read, dev, ErrSignatureInvalid},
		"the time alone":         {"", "", "", Read, dev, nil},
		"a service":              {"dev+G+", "dev", "G", Read, Service(orders), ErrSignatureInvalid},
		"a namespace not listed": {"prod+G+", "prod", "G", Read, Config("prod", "G", "a"), ErrDenied},
	} {
		if err := w.try(signedConfig("ak", sk, w.clock, row.prefix, row.tenant, row.group), row.action, row.on); !errors.Is(err, row.want) {
			t.Errorf("%s: %v, want %v", what, err, row.want)
		}
	}
	for _, suffix := range []string{"", "@@G@@a"} {
		if err := w.try(signed("ak", sk, w.clock, suffix), Read, dev); err != ErrSignatureInvalid {
			t.Errorf("naming's signature %q: %v", suffix, err)
		}
	}
	for age, want := range map[time.Duration]error{
		ReplayWindow - time.Second: nil, ReplayWindow + time.Second: ErrSignatureExpired, -ReplayWindow - time.Second: ErrSignatureExpired,
	} {
		if err := w.try(signedConfig("ak", sk, w.clock.Add(-age), "dev+G+", "dev", "G"), Read, dev); err != want {
			t.Errorf("at the age of %s: %v, want %v", age, err, want)
		}
	}
}

func TestAccessKey_NeedsAConfigAction(t *testing.T) {
	w := newWorld(t)
	naming, reader := w.accessKey(t, "naming", "rw", "", "*"), w.accessKey(t, "reader", "", "r", "*")
	on := Config("public", "G", "a")
	err := w.try(signedConfig("naming", naming, w.clock, "G+", "", "G"), Read, on)
	if !errors.Is(err, ErrDenied) || !Refused(err) || !strings.Contains(err.Error(), "--configs") {
		t.Errorf("a key for services: %v", err)
	}
	c := signedConfig("reader", reader, w.clock, "G+", "", "G")
	if read, write := w.try(c, Read, on), w.try(c, Write, on); read != nil || !errors.Is(write, ErrDenied) {
		t.Errorf("a key that reads: %v, %v", read, write)
	}
	if err := w.try(signed("reader", reader, w.clock, ""), Read, Namespace("public")); err != ErrDenied {
		t.Errorf("a key for configurations lists services: %v", err)
	}
}

// Whatever a caller sends as data, a signature that may write a configuration covers its group.
func FuzzReadSigned(f *testing.F) {
	for _, seed := range []string{"1", "1@@G@@a+b+c", "dev+G+1", "+G+1", "dev++1", "a+b+c+1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, data string) {
		what := readSigned(data)
		for _, text := range what.texts {
			writes := what.scope.covers(Config(what.scope.namespace, what.scope.group, "a"), Write)
			if !what.scope.signed || !strings.Contains(text, what.stamp) || writes && !strings.HasSuffix(text, what.scope.group+"+"+what.stamp) {
				t.Fatalf("%q is read as %+v", data, what)
			}
		}
	})
}
