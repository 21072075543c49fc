package registry

import _ "github.com/rollcall-io/rollcall/internal/testkit/fixedseed"
