package secrets_test

import (
	"fmt"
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

func TestSecretsThatAreWrittenOut(t *testing.T) {
	for text, want := range map[string]string{
		"AUTH hunter2":                         "map[AUTH:hunter2]",
		"AUTH admin hunter2":                   "map[AUTH:hunter2]",
		`POST /login {"password": "hunter 2"}`: "map[PASSWORD:hunter 2]",
		"GET /kv/{key}?api_key=hunter2&x=1":    "map[API_KEY:hunter2]",
		"server --requirepass hunter2 --x":     "map[REQUIREPASS:hunter2]",
		"server --admin-token=hunter2":         "map[ADMIN_TOKEN:hunter2]",
		"backup = s3://admin:hunter2@archive":  "map[PASSWORD:hunter2]",
		"Authorization: Bearer hunter2":        "map[AUTHORIZATION:hunter2]",

		"AUTH {env.PASSWORD}": "map[]", "POST /auth/cert": "map[]", "--password-file /etc/word --token-ttl=300000": "map[]",
		"--initial-cluster-token cluster-1 --auth-token simple": "map[]", `--password "$WORD" --no-token --verbose`: "map[]",
		`{"token": "{login.token}"}`: "map[]",
	} {
		found := secrets.Values{}
		if found.FindIn(text); fmt.Sprint(found) != want {
			t.Errorf("%s: got %v, want %s", text, found, want)
		}
	}
}

func TestInheritedSecrets(t *testing.T) {
	t.Setenv("DEPLOY_TOKEN", "first-line\nsecond-line")
	t.Setenv("DEPLOY_TOKEN_FILE", "token.txt")
	if got := secrets.Inherited().Redactor().Redact("second-line of token.txt"); got != "{env.DEPLOY_TOKEN} of token.txt" {
		t.Errorf("got %q", got)
	}
}

func TestSecretsThatResembleOtherValues(t *testing.T) {
	for _, test := range []struct {
		name, value string
		secret      bool
	}{
		{"DB_PASSWORD", "19840229", true},
		{"DB_PASSWORD", "$ecret-word", true},
		{"AWS_SECRET_ACCESS_KEY", "/K7MDENG/bPxRfiCYwJalrXUtnFEMI", true},
		{"DB_PASSWORD", "$DB_PASSWORD", false},
		{"DB_PASSWORD", "/run/secrets/DB", false},
		{"MAX_TOKEN", "1000000", false},
		{"REQUIRE_PASSWORD", "1", false},
	} {
		found := secrets.Values{}
		if found.FindNamed(test.name, test.value); (len(found) > 0) != test.secret {
			t.Errorf("%+v: found %v", test, found)
		}
	}
}
