// Package archive is the backup file: it writes one from a snapshot of the state, verifies
// one, and compares one with the cluster that it would replace. docs/formats.md has the layout.
//
// It works on streams of snapshot records, so a new kind of record is backed up, digested and
// restored without a change here.
package archive

import (
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// Extension ends the name of a backup file.
	Extension = ".rcbak"
	// MaxSize bounds a backup file, in bytes.
	MaxSize = 2 << 30

	magic       = "rollcall-backup "
	firstLine   = magic + "1\n"
	maxManifest = 4 << 10
)

// The reasons for which a file is refused.
var (
	ErrNotBackup = errors.New("not a rollcall backup")
	ErrDamaged   = errors.New("the backup is damaged or incomplete")
	ErrNewer     = errors.New("a newer rollcall wrote the backup")
)

type (
	// Manifest describes a backup.
	Manifest = apiv1.BackupManifest
	// Contents is the part of a manifest that follows from the state.
	Contents = apiv1.BackupContents
)

// CheckOrigin refuses the backup of another cluster for one that has services or configurations to lose:
// the likely cause is a wrong file or address. The error is a registry.ErrInvalid.
func CheckOrigin(backup, live Contents) error {
	var lost []string
	if live.Services > 0 {
		lost = append(lost, "services")
	}
	if live.Configs > 0 && backup.Level >= command.LevelConfigs {
		lost = append(lost, "configurations")
	}
	if live.ClusterID == backup.ClusterID || len(lost) == 0 {
		return nil
	}
	return registry.ErrInvalid.Because(fmt.Sprintf(
		"the backup is of cluster %q, but this is cluster %q and it has %s: pass --allow-foreign if it is the right one",
		backup.ClusterID, live.ClusterID, strings.Join(lost, " and ")))
}

// survey is what one pass over the records of a snapshot finds.
type survey struct {
	Contents
	sum      state.Sum
	globals  codec.Globals
	accounts accountSet
	config   *keySurvey // whose versions are being read
}

// keySurvey is the names of the contents that a configuration has so far.
type keySurvey struct {
	key      config.Key
	contents map[string]bool
}

func (s *survey) side() Side { return Side{&s.accounts.Accounts, s.globals} }

func (s *survey) add(r record) error {
	if err := s.accounts.add(r); err != nil {
		return err
	}
	switch r.kind {
	case codec.RecordGlobals:
		decoded, err := r.decode()
		s.globals = decoded.Globals
		return err
	case codec.RecordService:
		decoded, err := r.decode()
		if err != nil {
			return err
		}
		s.Services++
		decoded.Service.Revision, decoded.Service.Stamp = 0, 0
		r.bytes = codec.AppendService(nil, decoded.Service)
	case codec.RecordInstance:
		s.Instances++
	case codec.RecordSession:
		s.Sessions++
	case codec.RecordUser:
		s.Users++
	case codec.RecordConfigVersion:
		decoded, err := r.decode()
		if err != nil {
			return err
		}
		s.addConfigVersion(decoded.Config)
	case codec.RecordKeyRing: // a restore merges it with the cluster's
		return nil
	}
	if r.kind.Info().InBackup {
		s.sum.Add(state.HashOf(r.bytes))
	}
	return nil
}

// addConfigVersion counts a key for as long as its versions leave it with a content.
func (s *survey) addConfigVersion(r *codec.ConfigVersion) {
	if s.config == nil || s.config.key != r.Key {
		s.config = &keySurvey{r.Key, make(map[string]bool)}
	}
	contents := s.config.contents
	s.Configs -= min(len(contents), 1)
	if contents[r.Version.Gray.Name] = true; r.Version.Deleted() {
		delete(contents, r.Version.Gray.Name)
	}
	s.Configs += min(len(contents), 1)
}

func (s *survey) finish(h codec.SnapshotHeader) {
	s.ClusterID, s.Index, s.Term, s.Level = h.ClusterID, h.Index, h.Term, h.Level
	s.Digest = fmt.Sprintf("%x", s.sum.Digest())
}
