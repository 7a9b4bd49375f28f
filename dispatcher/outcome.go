package dispatcher

import "time"

// situation holds the facts from the claim that judge needs.
type situation struct {
	Mode       Mode
	Uncertain  bool // an earlier attempt may have been accepted
	BudgetLeft bool // another call may follow this one
	LostHolder bool // an earlier attempt's lease expired
	SeesAtOnce bool // see Contract
	SettleLeft time.Duration
}

// verdict is a task's state after an observation.
type verdict struct {
	State     State
	Uncertain bool
	Parked    bool
	// Wait is the delay before the next attempt; 0 means the worker's retry delay.
	Wait time.Duration
}

// judge maps an observation to the task's next state.
func judge(observed Observation, s situation) verdict {
	switch observed.Outcome {
	case Accepted, AcceptedReplay, QueryFound:
		return verdict{State: Sent}
	case HTTP5xx, Throttled:
		return judgeRefusal(s, observed.RetryAfter)
	case Rejected:
		return judgeRejection(s)
	case QueryNotFound:
		return judgeNotFound(s)
	}
	return judgeSilence(s)
}

// judgeSilence handles an attempt that doesn't show whether the channel accepted.
func judgeSilence(s situation) verdict {
	return stillUnknown(!s.BudgetLeft || s.Mode == Neither)
}

// judgeRefusal handles a retryable status from Contract.BeforeAcceptance. The status covers only this request: an
// earlier one may still have been accepted.
func judgeRefusal(s situation, retryAfter time.Duration) verdict {
	if s.Uncertain {
		refused := stillUnknown(!s.BudgetLeft)
		refused.Wait = retryAfter
		return refused
	}
	return certainlyNotAccepted(s, retryAfter)
}

// judgeRejection handles a permanent refusal.
func judgeRejection(s situation) verdict {
	if s.Uncertain {
		return stillUnknown(true)
	}
	return verdict{State: Failed}
}

// judgeNotFound handles a query that found nothing. That proves "not accepted" only if queries don't lag and no earlier
// worker can still send.
func judgeNotFound(s situation) verdict {
	if s.SeesAtOnce && !s.LostHolder {
		return certainlyNotAccepted(s, 0)
	}
	unseen := stillUnknown(!s.BudgetLeft)
	unseen.Wait = s.SettleLeft
	return unseen
}

// certainlyNotAccepted is the only verdict that may fail a task because its budget is spent.
func certainlyNotAccepted(s situation, wait time.Duration) verdict {
	if !s.BudgetLeft {
		return verdict{State: Failed}
	}
	return verdict{State: Pending, Wait: wait}
}

func stillUnknown(parked bool) verdict {
	return verdict{State: Unknown, Uncertain: true, Parked: parked}
}

// scheduled reports whether the task gets another attempt.
func (v verdict) scheduled() bool {
	return (v.State == Pending || v.State == Unknown) && !v.Parked
}
