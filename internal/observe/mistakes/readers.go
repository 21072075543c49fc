package mistakes

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// startup is how long an application may take from a read to its listen.
const startup = time.Minute

// absentReads are those of missing keys that no listen has followed. As with watches, a name that the client gets
// elsewhere is left out, so a mistake also ends when the corrected application starts.
func absentReads(readers []Reader) (all []Absent) {
	served := map[Client][]config.Key{}
	for _, reader := range readers {
		for _, r := range reader.Reads {
			if r.Found {
				served[reader.Client] = append(served[reader.Client], r.Key)
			}
		}
	}
	stemsOf := map[Client]stems{} // many connections can be of one client
	for c, keys := range served {
		stemsOf[c] = newStems(keys)
	}
	for _, reader := range readers {
		got := stemsOf[reader.Client]
		for _, r := range reader.Reads {
			if !r.Watched && !got.whole[config.Stem(r.Key.DataID)] {
				all = append(all, Absent{Client: reader.Client, Key: r.Key, Spare: got.resembles(r.Key), readAt: r.At.UTC()})
			}
		}
	}
	return all
}

// unwatched finds the connected clients that have read a configuration, and will not hear of its changes.
func (s *Search) unwatched(readers []Reader) (found []apiv1.Mistake) {
	if !s.wants(apiv1.MistakeUnwatched) {
		return nil
	}
	for _, reader := range readers {
		for _, r := range reader.Reads {
			asked := Config(r.Key, false)
			if reader.Ended || !r.Found || r.Watched || time.Since(r.At) < startup || !s.selects(asked) || !s.MayRead(asked) {
				continue
			}
			m := reader.describe(apiv1.MistakeUnwatched, asked)
			m.Last = r.At.UTC()
			m.Summary = "has read " + asked.label() + ", but does not listen to it, so it gets no changes"
			m.Advice = "remove refreshEnabled=false from spring.config.import, remove spring.cloud.nacos.config.refresh-enabled=false, " +
				"or let every CommandLineRunner return; a key that is not imported needs refresh: true in shared-configs or extension-configs"
			if m.OtherSDK {
				m.Advice = "add a listener for it"
			}
			found = append(found, m)
		}
	}
	return found
}

// reads are the last of each key that no listen has followed, the newest first.
func (s *Search) reads(readers []Reader) (found []apiv1.ConfigRead) {
	last := map[config.Key]Read{}
	for _, reader := range readers {
		for _, r := range reader.Reads {
			asked := Config(r.Key, false)
			shown := !r.Watched && s.selects(asked) && s.MayRead(asked)
			if shown && r.At.After(last[r.Key].At) {
				last[r.Key] = r
			}
		}
	}
	newestFirst := func(a, b Read) int { return cmp.Or(b.At.Compare(a.At), a.Key.Compare(b.Key)) }
	sorted := slices.SortedFunc(maps.Values(last), newestFirst)
	for _, r := range sorted[:min(len(sorted), maxListed)] {
		found = append(found, apiv1.ConfigRead{ConfigKey: apiv1.ConfigKey(r.Key), Found: r.Found, Last: r.At.UTC()})
	}
	return found
}

// Unregistered explains a service without instances by the clients that have read its configuration.
func (s *Search) Unregistered(readers []Reader) (details []string) {
	for _, reader := range readers {
		i := slices.IndexFunc(reader.Reads, func(r Read) bool {
			return r.Found && r.Key.Namespace == s.Namespace && config.Stem(r.Key.DataID) == strings.ToLower(s.Service) && s.MayRead(Config(r.Key, false))
		})
		if i < 0 {
			continue
		}
		asked := Config(reader.Reads[i].Key, false)
		what := ", but has not registered this service; once it has started, check that it has spring-boot-starter-web with an embedded server, " +
			"a Spring Cloud Alibaba that matches its Spring Boot, and spring.cloud.nacos.discovery.namespace and .group"
		if reader.hasOtherSDK() {
			what = ", but has not registered this service; check its log, and the namespace and group that it registers in"
		} else if reader.Ended {
			what = ", and disconnected before it listened; check its log, and spring.cloud.nacos.discovery.server-addr"
		}
		details = append(details, reader.describe("", asked).Client()+" has read the configuration "+asked.label()+what)
	}
	slices.Sort(details)
	return slices.Compact(details)
}
