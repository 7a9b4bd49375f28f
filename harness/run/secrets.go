package run

import "lostreply/harness/sandbox/process"

// Conceal removes secrets from a text: those that programs inherit from lostreply's environment.
func (shared *Shared) Conceal(text string) string { return shared.secrets.Conceal(text) }

// Secrets returns what no output of the run may contain: the secrets that workers inherit, and the passwords for their
// databases.
func (fx *Fixture) Secrets() *process.Secrets {
	secrets := fx.shared.secrets
	for _, worker := range fx.Workers() {
		secrets = secrets.With(worker.password, passwordMask)
	}
	return secrets
}

// passwordMask replaces the passwords that lostreply has made.
const passwordMask = "PASSWORD"

// concealedError is an error with the secrets removed from its text.
type concealedError struct {
	error
	secrets *process.Secrets
}

func (c concealedError) Error() string { return c.secrets.Conceal(c.error.Error()) }
func (c concealedError) Unwrap() error { return c.error }
