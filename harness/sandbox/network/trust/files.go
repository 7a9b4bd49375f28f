package trust

import (
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"

	"software.sslmate.com/src/go-pkcs12"
)

// Files are the paths of files with the authority's certificate.
type Files struct {
	PEM  string
	Java string // a trust store for Java, in the format of its cacerts
}

// Save writes the files into a folder, and creates that if it is missing. Every user may read them, because a worker
// may change its user.
func (a *Authority) Save(folder string) (Files, error) {
	files := Files{
		PEM: filepath.Join(folder, "authority.pem"), Java: filepath.Join(folder, "authority.p12"),
	}
	// The store has no password. Java opens its cacerts without one, and would skip certificates that a password
	// protects. A program that does give a password can still read the store.
	store, err := pkcs12.Passwordless.EncodeTrustStore([]*x509.Certificate{a.root}, "")
	if err == nil {
		err = os.MkdirAll(folder, 0o755)
	}
	if err == nil {
		err = os.Chmod(folder, 0o755)
	}
	for file, content := range map[string][]byte{files.PEM: a.PEM(), files.Java: store} {
		if err == nil {
			err = os.WriteFile(file, content, 0o644)
		}
		if err == nil {
			err = os.Chmod(file, 0o644) // the umask may have forbidden it
		}
	}
	if err != nil {
		return Files{}, fmt.Errorf("write the certificate of the run's authority: %w", err)
	}
	return files, nil
}

// Variables are environment variables that tell programs and libraries which authorities to trust.
func (f Files) Variables() map[string]string {
	variables := map[string]string{}
	for _, name := range []string{
		"AWS_CA_BUNDLE",
		"CURL_CA_BUNDLE",
		"DENO_CERT",
		"GIT_SSL_CAINFO",
		"GRPC_DEFAULT_SSL_ROOTS_FILE_PATH",
		"NODE_EXTRA_CA_CERTS",
		"PGSSLROOTCERT",
		"REQUESTS_CA_BUNDLE", // Python's requests
		"SSL_CERT_FILE",      // OpenSSL, and with it Python, Ruby and PHP; Go
	} {
		variables[name] = f.PEM
	}
	return variables
}
