package run

import "lostreply/harness/sandbox/secret"

// Passwords returns the passwords that lostreply has made for the workers' databases.
func (fx *Fixture) Passwords() (passwords []string) {
	for _, worker := range fx.Workers() {
		passwords = append(passwords, worker.password)
	}
	return passwords
}

// concealedError is an error with the secrets removed from its text.
type concealedError struct {
	error
	secrets *secret.Set
}

func (c concealedError) Error() string { return c.secrets.Conceal(c.error.Error()) }
func (c concealedError) Unwrap() error { return c.error }
