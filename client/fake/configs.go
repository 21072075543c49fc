package fake

import (
	"cmp"
	"crypto/md5"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"
)

const (
	configsPath = "/nacos/v1/cs/configs"
	// pollHold is how long a long poll waits for a change.
	pollHold = 10 * time.Second
)

type configKey struct{ group, dataID string }

// config is zero when absent.
type config struct{ content, kind, md5 string }

func keyOf(group, dataID string) configKey { return configKey{cmp.Or(group, "DEFAULT_GROUP"), dataID} }

// PutConfig publishes a configuration of the type text, and notifies its watchers. An empty group is
// DEFAULT_GROUP.
func (s *Server) PutConfig(group, dataID, content string) {
	s.set(func() { s.storeConfig(keyOf(group, dataID), newConfig(content, "")) })
}

// RemoveConfig deletes a configuration, and notifies its watchers.
func (s *Server) RemoveConfig(group, dataID string) {
	s.set(func() { s.storeConfig(keyOf(group, dataID), config{}) })
}

// Config returns the content of a configuration, and whether it exists.
func (s *Server) Config(group, dataID string) (content string, found bool) {
	c := s.config(keyOf(group, dataID))
	return c.content, c.md5 != ""
}

func newConfig(content, kind string) config {
	return config{content, cmp.Or(kind, "text"), fmt.Sprintf("%x", md5.Sum([]byte(content)))}
}

func (s *Server) config(k configKey) config {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.configs[k]
}

// storeConfig needs the mutex.
func (s *Server) storeConfig(k configKey, c config) {
	s.configs[k] = c
	close(s.changed)
	s.changed = make(chan struct{})
}

func (s routes) readConfig(w http.ResponseWriter, r *http.Request) {
	c := s.config(keyOf(f(r, "group"), f(r, "dataId")))
	if c.md5 == "" {
		http.Error(w, "config data not exist", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", "text/plain;charset=UTF-8")
	w.Header().Set("Content-MD5", c.md5)
	w.Header().Set("Config-Type", c.kind)
	_, _ = io.WriteString(w, c.content) // a failed write is a client that left
}

func (s routes) publishConfig(w http.ResponseWriter, r *http.Request) {
	k, condition := keyOf(f(r, "group"), f(r, "dataId")), r.Header.Get("casMd5")
	s.mu.Lock()
	defer s.mu.Unlock()
	if now := s.configs[k].md5; condition != "" && now != "" && now != condition {
		http.Error(w, "caused: Cas publish fail, server md5 may have changed.;", http.StatusInternalServerError)
		return
	}
	s.storeConfig(k, newConfig(f(r, "content"), f(r, "type")))
	fmt.Fprint(w, "true")
}

func (s routes) deleteConfig(w http.ResponseWriter, r *http.Request) {
	s.RemoveConfig(f(r, "group"), f(r, "dataId"))
	fmt.Fprint(w, "true")
}

// listenConfigs is the long poll.
func (s routes) listenConfigs(w http.ResponseWriter, r *http.Request) {
	timeout := time.After(pollHold)
	for {
		var differing strings.Builder
		s.mu.Lock()
		changed, running := s.changed, s.http != nil
		for line := range strings.SplitSeq(f(r, "Listening-Configs"), "\x01") {
			// dataId, group, md5 and perhaps the namespace
			if words := strings.Split(line, "\x02"); len(words) > 2 && s.configs[keyOf(words[1], words[0])].md5 != words[2] {
				differing.WriteString(strings.Join(append(words[:2:2], words[3:]...), "\x02") + "\x01")
			}
		}
		s.mu.Unlock()
		if differing.Len() > 0 || !running {
			fmt.Fprintln(w, url.QueryEscape(differing.String()))
			return
		}
		select {
		case <-changed:
		case <-timeout:
			return
		case <-r.Context().Done():
			return
		}
	}
}
