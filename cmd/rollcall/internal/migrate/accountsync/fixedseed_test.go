package accountsync

import _ "github.com/rollcall-io/rollcall/internal/testkit/fixedseed"
