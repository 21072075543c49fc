package backup

import (
	"errors"
	"io"
	"os"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/backup/internal/standby"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// keepFailovers takes the ephemeral instances of the services whose fallback serves out of saved, and adds them to the result.
func (s *Service) keepFailovers(saved *state.State, result *Result) {
	restore := standby.Restore{Live: s.opts.State, ClusterID: result.Replaced.ClusterID, Now: s.opts.Now().UnixMilli(), Saved: saved}
	services, instances := restore.LeaveOut()
	result.LeftOut = instances
	for _, k := range services {
		result.LeftOutAmong = append(result.LeftOutAmong, apiv1.ServiceKey{Namespace: k.Namespace, Group: k.Group(), Service: k.FullName()})
	}
}

// overwrite puts a snapshot at the start of a file, so that the state need not stay in memory, and returns its size.
func overwrite(file *os.File, s *state.State) (int64, error) {
	to := io.NewOffsetWriter(file, 0)
	writeErr := s.Capture().Write(to)
	size, seekErr := to.Seek(0, io.SeekCurrent)
	return size, errors.Join(writeErr, seekErr)
}
