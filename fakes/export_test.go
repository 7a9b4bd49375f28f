package fakes

// Counts counts the whole journal.
func (c *Service) Counts() Counts { return countsOf(c.Journal()) }
