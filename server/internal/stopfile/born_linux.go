package stopfile

import (
	"time"

	"golang.org/x/sys/unix"
)

// born is when a file was made, in nanoseconds since 1970, or 0. Neither a rename nor a change of owner alters it.
func born(path string) int64 {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &stat)
	if err != nil || stat.Mask&unix.STATX_BTIME == 0 {
		return 0
	}
	return time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)).UnixNano()
}
