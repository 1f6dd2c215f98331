package etcd

import (
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// tokens lists the kinds of tokens.
var tokens = []string{"simple", "jwt"}

// The files with the keys that sign and verify JSON Web Tokens, in the folder of the members' folders.
const tokenKey, publicTokenKey = "token-key.pem", "token-public-key.pem"

// authentication adds the arguments for logins. Checking a password is made cheap, because many logins are part of the test.
func (s *system) authentication(f *flags) error {
	if s.spec.AuthToken != "" || s.spec.Wish != nil {
		f.add("--bcrypt-cost", 4)
	}
	if s.spec.AuthToken == "" {
		return nil
	}
	if s.spec.AuthToken != "jwt" {
		f.add("--auth-token", s.spec.AuthToken)
		return nil
	}
	method, before := s.signingMethod(), len(f.args)
	f.add("--auth-token", fmt.Sprintf("jwt,sign-method=%s,priv-key=../%s,pub-key=../%s", method, tokenKey, publicTokenKey))
	if s.spec.Vary != 0 {
		f.varied = append(f.varied, f.args[before:]...)
	}
	if err := s.writeTokenKeys(method); err != nil {
		return members.Environment("write the token signing keys", err)
	}
	return nil
}

// signingMethod returns the one for JSON Web Tokens. It is always the first one unless settings vary, and all of a run's releases have it.
func (s *system) signingMethod() string {
	methods := []string{"ES256", "RS256", "HS256", "EdDSA"}
	method := methods[s.spec.Vary%uint64(len(methods))]
	if method == "EdDSA" && slices.ContainsFunc(s.programs, func(p server) bool { return !p.atLeast(3, 6) }) {
		return methods[0]
	}
	return method
}

func (s *system) writeTokenKeys(method string) error {
	key, kind, private, err := newTokenKey(method)
	if err != nil {
		return err
	}
	public, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		return err
	}
	return errors.Join(writePEM(s.tokenFile(tokenKey), kind, private), writePEM(s.tokenFile(publicTokenKey), "PUBLIC KEY", public))
}

// newTokenKey returns a key for a signing method, and the kind and the bytes of its PEM block. HS256 takes any file as its secret.
func newTokenKey(method string) (key crypto.Signer, kind string, private []byte, err error) {
	switch method {
	case "RS256":
		key, err = rsa.GenerateKey(rand.Reader, 2048)
	case "EdDSA":
		_, key, err = ed25519.GenerateKey(rand.Reader)
	default:
		curve, err := newKey()
		if err == nil {
			private, err = x509.MarshalECPrivateKey(curve) // old releases can't read it as PKCS #8
		}
		return curve, "EC PRIVATE KEY", private, err
	}
	if err == nil {
		private, err = x509.MarshalPKCS8PrivateKey(key)
	}
	return key, "PRIVATE KEY", private, err
}

func (s *system) tokenFile(name string) string { return filepath.Join(s.spec.NodesDir(), name) }

// forgetTokens removes the keys for tokens.
func (s *system) forgetTokens() error {
	if s.spec.AuthToken != "jwt" || s.foreign {
		return nil
	}
	return errors.Join(os.RemoveAll(s.tokenFile(tokenKey)), os.RemoveAll(s.tokenFile(publicTokenKey)))
}
