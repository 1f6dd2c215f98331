package secrets_test

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"strconv"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

func TestEncodedSecretsAreRedacted(t *testing.T) {
	const secret = "ri ver&\"S/t\\é\n😀%41one4711"
	redactor := secrets.Values{"A": secret, "B": secret[:20] + "other", "SHORT": "got"}.Redactor()
	inJSON, _ := json.Marshal(secret)
	unquoted := func(text string) string { return text[1 : len(text)-1] }
	inBase64 := base64.StdEncoding.EncodeToString([]byte(secret))
	for _, encoded := range []string{
		secret, secret[:len(secret)-3], unquoted(string(inJSON)), unquoted(strconv.Quote(unquoted(string(inJSON)))),
		unquoted(strconv.QuoteToASCII(secret)), url.QueryEscape(secret), url.PathEscape(url.PathEscape(secret)), html.EscapeString(secret),
		fmt.Sprintf("%x", secret), fmt.Sprintf("%X", secret), inBase64, url.QueryEscape(inBase64),
		base64.StdEncoding.EncodeToString([]byte("u:" + secret + "@"))[3:41],
	} {
		if got := redactor.Redact("got (" + encoded + ")"); got != "got ({env.A})" {
			t.Errorf("%q became %q", encoded, got)
		}
	}
}
