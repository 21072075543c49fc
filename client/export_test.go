package client

// ServeUntilDone is ListenAndServe for tests in virtual time, where signals cannot be awaited.
var ServeUntilDone = (*Client).serveUntilDone
