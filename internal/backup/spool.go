package backup

import (
	"errors"
	"os"
	"sync"

	"github.com/hashicorp/go-hclog"
)

// spool keeps uploads on disk, in a directory that exists only while it holds one. It is safe for concurrent use.
type spool struct {
	dir string
	log hclog.Logger
	mu  sync.Mutex // keeps release from removing the directory during create
}

// clear removes what an interrupted restore has left.
func (s *spool) clear() { s.report(os.RemoveAll(s.dir)) }

// create makes an empty file, which the caller must release.
func (s *spool) create() (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := os.MkdirAll(s.dir, 0o700); err != nil {
		return nil, err
	}
	return os.CreateTemp(s.dir, "upload-")
}

func (s *spool) release(upload *os.File) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.report(errors.Join(upload.Close(), os.RemoveAll(upload.Name())))
	_ = os.Remove(s.dir) // fails while another upload is in it
}

func (s *spool) report(err error) {
	if err != nil {
		s.log.Warn("the files of a restore were not removed", "err", err)
	}
}
