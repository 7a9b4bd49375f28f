package dispatcher

// plan is a claim's decision: make a call, or end the task without one.
type plan struct {
	Action Action
	Ending ending // valid when Action is None
}

// ending settles or parks a task without a call.
type ending struct {
	Outcome   Outcome
	State     State
	MessageID string
}

// parked reports whether the task needs manual review.
func (e ending) parked() bool { return e.State == Unknown }

// planClaim decides what to do with a due task. The first matching guard wins.
func planClaim(due dueTask, past history, contract Contract) plan {
	guards := []func(dueTask, history) (ending, bool){
		guardLateAcceptance, guardPreference, guardExpiry, guardBudget,
	}
	for _, guard := range guards {
		if stop, stopped := guard(due, past); stopped {
			return plan{Action: None, Ending: stop}
		}
	}
	action := chooseAction(contract.Mode, uncertain(due), past.provesAbsence(contract.settle()))
	if action == None {
		return plan{Action: None, Ending: endWithoutCall(NoSafeAction, Failed, uncertain(due))}
	}
	return plan{Action: action}
}

// uncertain reports whether an earlier attempt may have been accepted.
func uncertain(due dueTask) bool { return due.OutcomeUncertain || due.LeaseExpired }

// guardLateAcceptance marks a task as sent if a superseded attempt has since recorded an acceptance.
func guardLateAcceptance(_ dueTask, past history) (ending, bool) {
	messageID, accepted := past.lateAcceptance()
	return ending{Outcome: LateAccepted, State: Sent, MessageID: messageID}, accepted
}

// guardPreference ends a task if its channel is disabled or has no address.
func guardPreference(due dueTask, _ history) (ending, bool) {
	stopped := !due.Enabled || due.PreferredAddress == ""
	return endWithoutCall(PrefDisabled, Suppressed, uncertain(due)), stopped
}

func guardExpiry(due dueTask, _ history) (ending, bool) {
	return endWithoutCall(TTLExpired, Failed, uncertain(due)), due.Expired
}

// guardBudget ends a task that has no calls left. That happens if the worker dies in the last call.
func guardBudget(due dueTask, _ history) (ending, bool) {
	spent := !budgetLeft(due.Attempts, due.MaxAttempts)
	return endWithoutCall(BudgetSpent, Failed, uncertain(due)), spent
}

func budgetLeft(attempts, maxAttempts int) bool { return attempts < maxAttempts }

// endWithoutCall returns a final "not sent" state, or parks the task if it may have been accepted.
func endWithoutCall(why Outcome, certain State, uncertain bool) ending {
	if uncertain {
		return ending{Outcome: why + uncertainSuffix, State: Unknown}
	}
	return ending{Outcome: why, State: certain}
}

// chooseAction picks the call for a task that passed the guards. For absent, see history.provesAbsence.
func chooseAction(mode Mode, uncertain, absent bool) Action {
	switch {
	case !uncertain:
		return Send
	case mode == Idempotent:
		return Send // under the same key
	case mode == Queryable && absent:
		return Send
	case mode == Queryable:
		return Query
	}
	return None
}
