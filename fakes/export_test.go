package fakes

// Totals counts the whole journal.
func (c *Service) Totals() Totals { return totalsOf(c.Journal()) }
