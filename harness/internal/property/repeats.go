package property

import "math"

// repeats has the column `repeats` of the table `fault`, by the kind of fault. A program that makes a call and then
// records it can't know whether the call was made if either is lost, and must make it again. Any other kind, such as a
// rejected call, a duplicate request or a second worker, loses neither, and so excuses no duplicate.
var repeats = map[string]float64{
	// The reply is lost.
	"lost-reply": 1, "timeout": 1, "error-after": 1, "service-outage": 1, "stored-error": 1, "retries-run-out": 1,
	// The process ends, or its work is cancelled or taken over, between the call and the write.
	"killed": 1, "deployment": 1, "client-disconnect": 1, "pause": 1, "slow": 1, "slow-request": 1, "slow-callee": 1,
	"rebalance": 1,
	// The write fails, or a read that leads to it.
	"connection-reset": 1, "idle-closed": 1, "deadlock": 1, "lock-timeout": 1, "read-fails": 1, "broker-restart": 1,
	// Each attempt makes the call, and fails at the write.
	"outage": math.Inf(1), "read-only": math.Inf(1),
}
