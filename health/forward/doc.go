// Package forward is a follower's way to the leader for heartbeats: the Collector keeps one
// batch of beats in flight to the leader, hands the verdicts back to those that wait, and
// buffers beats for the next leader for a while when there is none. It answers the routine
// beats of healthy instances at once and sends them within Linger.
//
// Its one goroutine is the caller of Run.
package forward
