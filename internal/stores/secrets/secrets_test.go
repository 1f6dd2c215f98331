package secrets_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

func TestScriptTakesASecretFromItsEnvironment(t *testing.T) {
	const text, secret = "user:{env.KV_PASSWORD}", "it's $made up"
	t.Setenv("KV_PASSWORD", secret)
	all := secrets.In(text)
	script := all.InScript("printf %s " + escape.Shell(text))
	printed, err := exec.Command("sh", "-c", script).Output()
	if err != nil || string(printed) != all.Fill(text) || !strings.HasSuffix(all.Fill(text), secret) || strings.Contains(script, "made") {
		t.Errorf("%s prints %s: %v", script, printed, err)
	}
}

func TestMissingSecret(t *testing.T) {
	t.Setenv("KV_PASSWORD", "")
	if err := secrets.In("{env.KV_PASSWORD}").Check(); err == nil || !strings.Contains(err.Error(), "KV_PASSWORD is empty or not set") {
		t.Errorf("got %v", err)
	}
}

func TestPasswordsInLogins(t *testing.T) {
	for login, want := range map[string]bool{
		"AUTH hunter2": true, `POST /login {"password": "hunter2"}`: true, "AUTH {env.PASSWORD}": false, "POST /auth/cert": false,
	} {
		if got := secrets.ExposedIn(login); got != want {
			t.Errorf("%s: got %t", login, got)
		}
	}
}
