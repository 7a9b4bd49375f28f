// Package trust lets lostreply accept TLS connections to every host. It signs a certificate for each, and makes
// programs trust these certificates without any change to the programs.
package trust

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"sync"
	"time"

	"lostreply/harness/clock"
)

// A certificate is backdated, so that it is valid for a worker whose clock is a day behind.
const (
	backdate = 48 * time.Hour
	validity = 365 * 24 * time.Hour
)

// Authority is the certificate authority of one run. Its keys are only in memory.
type Authority struct {
	root    *x509.Certificate
	rootKey *ecdsa.PrivateKey
	hostKey *ecdsa.PrivateKey // of every certificate that it signs

	mutex        sync.Mutex
	certificates map[string]*tls.Certificate // by host
}

// NewAuthority makes an authority that nobody trusts yet.
func NewAuthority() (*Authority, error) {
	rootKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the key of the run's authority: %w", err)
	}
	hostKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make the key of the run's certificates: %w", err)
	}
	now := clock.Now()
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "lostreply run authority"},
		NotBefore: now.Add(-backdate), NotAfter: now.Add(validity),
		KeyUsage: x509.KeyUsageCertSign, IsCA: true, BasicConstraintsValid: true,
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, rootKey.Public(), rootKey)
	if err != nil {
		return nil, fmt.Errorf("sign the run's authority: %w", err)
	}
	root, err := x509.ParseCertificate(signed) // unlike template, root has the key id that host certificates name
	if err != nil {
		return nil, fmt.Errorf("read the run's authority: %w", err)
	}
	return &Authority{root: root, rootKey: rootKey, hostKey: hostKey,
		certificates: map[string]*tls.Certificate{}}, nil
}

// PEM is the authority's certificate, in PEM format.
func (a *Authority) PEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.root.Raw})
}

// Certificate is for tls.Config.GetCertificate. It returns a certificate for the host that the client names or, if it
// names none, for the address to which it has connected.
func (a *Authority) Certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if hello.ServerName != "" {
		return a.For(hello.ServerName)
	}
	address, _, err := net.SplitHostPort(hello.Conn.LocalAddr().String())
	if err != nil {
		return nil, fmt.Errorf("find the address that a client connected to: %w", err)
	}
	return a.For(address)
}

// For returns the certificate for a host, which is a name or an IP address. The certificate is also valid for
// localhost, 127.0.0.1 and ::1.
func (a *Authority) For(host string) (*tls.Certificate, error) {
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if certificate := a.certificates[host]; certificate != nil {
		return certificate, nil
	}
	template := &x509.Certificate{
		Subject:   pkix.Name{CommonName: "lostreply"}, // not the host, which may be too long for this field
		NotBefore: a.root.NotBefore, NotAfter: a.root.NotAfter,
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		DNSNames:    []string{"localhost"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
	}
	if address := net.ParseIP(host); address != nil {
		template.IPAddresses = append(template.IPAddresses, address)
	} else {
		template.DNSNames = append(template.DNSNames, host)
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, a.root, a.hostKey.Public(), a.rootKey)
	if err != nil {
		return nil, fmt.Errorf("sign a certificate for %q: %w", host, err)
	}
	certificate := &tls.Certificate{Certificate: [][]byte{signed, a.root.Raw}, PrivateKey: a.hostKey}
	a.certificates[host] = certificate
	return certificate, nil
}
