// Package fault is the centre of a run. It numbers and records the events of all workers, holds an event at a
// breakpoint, and passes the fault that a step has chosen to the code that can inject it. It touches no socket and no
// process.
//
// Two kinds of callers meet at the Gate:
//
//   - Protocols: the code in a proxy or a fake that reads a worker's connection. They report events, and inject faults.
//   - Steps of a scenario, through package fixture. They wait for held events, and choose faults.
//
// A held event goes through these calls:
//
//  1. A protocol calls Gate.Arrive. The event has a Breakpoint, so Arrive blocks.
//  2. The `breakpoint` step sees Breakpoint.Reached. The next step, such as `sever`, passes an Action to Gate.Resolve.
//  3. Arrive returns a Decision. The protocol calls Decision.ApplyTo, and then Decision.ReportApplied.
//  4. That closes Breakpoint.Done, and the scenario goes on.
//
// Read event.go, gate.go, action.go, race.go and breakpoint.go first. Each other file adds one feature.
package fault
