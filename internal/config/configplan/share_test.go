package configplan

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestShare_Choose(t *testing.T) {
	type listeners = []apiv1.ConfigListener
	at := func(address string) apiv1.ConfigListener {
		return apiv1.ConfigListener{Address: address, Current: true}
	}
	one, two, three := at("10.0.0.1"), at("10.0.0.2"), at("10.0.0.3")
	tagged := apiv1.ConfigListener{Address: "10.0.0.2", Current: true, Gray: &apiv1.ConfigGray{Name: "tag_blue"}}
	var many listeners
	for i := range 2200 {
		many = append(many, at(fmt.Sprintf("100.100.%d.%d", 100+i/100, 100+i%100)))
	}
	for name, c := range map[string]struct {
		share, present string
		listeners      listeners
		silent         []string
		want           string // the rule, or a part of the error
	}{
		"a steady listener first": {share: "1", want: "10.0.0.3", listeners: listeners{
			{Address: "10.0.0.1"}, {Address: "10.0.0.2", Current: true, Returned: true}, three, {Address: "10.0.0.4", Current: true, Disconnected: true}}},
		"a gateway last": {share: "2", want: "10.0.0.2,10.0.0.3", listeners: listeners{
			one, {Address: "10.0.0.2", Via: "10.0.0.1"}, {Address: "10.0.0.3", Via: "10.0.0.1"}}},
		"the connection's if fewer have it": {share: "100%", want: "10.0.0.1,10.0.0.2", listeners: listeners{
			{Address: "10.8.0.5", Via: "10.0.0.1"}, {Address: "10.8.0.5", Via: "10.0.0.2"}}},
		"no bridge that later hosts have too": {share: "100%", want: "10.0.0.1,10.0.0.2,10.8.0.5", listeners: listeners{
			{Address: "172.17.0.2", Via: "10.0.0.1"}, {Address: "172.18.0.1", Via: "10.0.0.2"}, {Address: "10.8.0.5", Via: "10.0.0.3"}}},
		"no proxy": {share: "1", want: "every listener", listeners: listeners{
			{Address: "172.17.0.1", Via: "10.0.0.1", Proxied: true}, {Address: "172.17.0.1", Via: "10.0.0.2", Proxied: true}}},
		"keeps the connection's of a rule": {share: "1", present: "10.0.0.1", want: "10.0.0.1", listeners: listeners{
			{Address: "10.8.0.5", Via: "10.0.0.1"}, two}},
		"a shared address last":          {share: "1", listeners: listeners{one, one, two, three, three}, want: "10.0.0.2"},
		"not another gray's address":     {share: "100%", listeners: listeners{one, two, tagged, three, at("pod-7")}, want: "10.0.0.1,10.0.0.3"},
		"all that it can is no trial":    {share: "2", listeners: listeners{one, tagged, three}, want: "every listener"},
		"one address for all":            {share: "1", listeners: listeners{one, one, one}, want: "every listener"},
		"only other grays":               {share: "1", listeners: listeners{tagged}, want: "another gray content"},
		"keeps any spelling, drops gone": {share: "1", present: "::ffff:10.0.0.2, 10.0.0.9", listeners: listeners{one, two, three}, want: "10.0.0.2"},
		"drops one that has just crashed": {share: "1", present: "10.0.0.1", want: "10.0.0.2", listeners: listeners{
			{Address: "10.0.0.1", Disconnected: true}, two, {Address: "10.0.0.3"}}},
		"a silent member keeps addresses": {share: "2", present: "10.0.0.2,10.0.0.9", listeners: listeners{one, two, three}, silent: []string{"n3"}, want: "10.0.0.2,10.0.0.9"},
		"and prevents narrowing":          {share: "1", present: "10.0.0.2,10.0.0.9", listeners: listeners{one, two, three}, silent: []string{"n3"}, want: "n3 does not respond"},
		"too many for a rule":             {share: "50%", listeners: many, want: "by label"},
	} {
		share, err := ParseShare(c.share)
		if err != nil {
			t.Fatal(err)
		}
		for _, dataID := range []string{"a", "b", "c", "d"} { // each has another order of hashes
			chosen, err := share.Choose(config.NewKey("", "G", dataID), c.present, apiv1.ConfigRollout{Total: len(c.listeners), Listeners: c.listeners, Unanswered: c.silent})
			if err == nil && strings.Join(chosen, ",") != c.want || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v, %v; want %s", name, chosen, err, c.want)
			}
		}
	}
}
