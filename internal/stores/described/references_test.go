package described_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const withLogin = `api: http
login: POST /login
read: { send: "GET /{key}", headers: &token { X-Token: "{login.auth.token}" } }
write: { send: "PUT /{key} {value}", headers: *token }
`

var somePut = history.Request{Kind: history.Put, Key: "k1", Value: "trial.1"}

func TestConcurrentRequestsShareEachLogin(t *testing.T) {
	var generation, logins, writes atomic.Int64
	_, client := clientsOf(t, withLogin, func(w http.ResponseWriter, r *http.Request) {
		switch token := fmt.Sprint("hunter", generation.Load()); {
		case r.URL.Path == "/login":
			logins.Add(1)
			fmt.Fprintf(w, `{"auth": {"token": %q}}`, token)
		case r.Header.Get("X-Token") != token:
			http.Error(w, "expired: "+r.Header.Get("X-Token"), []int{http.StatusUnauthorized, http.StatusForbidden}[generation.Load()%2])
		default:
			writes.Add(1)
		}
	})
	for range 20 {
		generation.Add(1)
		var requests sync.WaitGroup
		for range 5 {
			requests.Go(func() {
				result := client.Do(t.Context(), somePut)
				if recorded, _ := json.Marshal(result); result.Outcome != history.OK || strings.Contains(string(recorded), "hunter") {
					t.Errorf("got %s", recorded)
				}
			})
		}
		requests.Wait()
	}
	if logins.Load() != 20 || writes.Load() != 100 {
		t.Errorf("%d logins and %d writes, want 20 and 100", logins.Load(), writes.Load())
	}
}

func TestATokenStaysSecretAfterManyLoginsElsewhere(t *testing.T) {
	var logins atomic.Int64
	var address atomic.Value
	all, first := clientsOf(t, withLogin, func(w http.ResponseWriter, r *http.Request) {
		address.Store(r.Host)
		switch {
		case r.URL.Path == "/login":
			fmt.Fprintf(w, `{"auth": {"token": "hunter%03d"}}`, logins.Add(1))
		case r.Method == http.MethodGet:
			w.WriteHeader(http.StatusUnauthorized)
		default:
			http.Error(w, r.Header.Get("X-Token"), http.StatusInternalServerError)
		}
	})
	first.Do(t.Context(), somePut)
	second, err := all.Open("n2", cluster.Way{Endpoint: address.Load().(string)}, "")
	if err != nil {
		t.Fatal(err)
	}
	defer second.Close()
	for range 20 {
		second.Do(t.Context(), history.Request{Kind: history.Get, Key: "k1"})
	}
	if result := first.Do(t.Context(), somePut); result.Error != "500 {login.auth.token}" {
		t.Errorf("got %q", result.Error)
	}
}

func TestAFailedLoginSendsAndRevealsNothing(t *testing.T) {
	for response, want := range map[string]string{
		`{"auth": {"client_token": "hunter2"}}`:                          "no value for {login.auth.token}; the available fields are client_token",
		`{"auth": {"token": "hunter2"}, "error": "weak password"}`:       "the body may contain secrets",
		`{"auth": {"token": "` + strings.Repeat("hunter2", 2000) + `"}}`: "has 14000 bytes",
	} {
		_, client := clientsOf(t, withLogin, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/login" {
				t.Error("a request was sent without a token")
			}
			io.WriteString(w, response)
		})
		var trace described.Trace
		result := client.Do(described.Traced(t.Context(), &trace), somePut)
		if result.Outcome != history.Fail || !strings.Contains(trace.Answer, want) || strings.Contains(result.Error+trace.Answer, "hunter2") {
			t.Errorf("got %s and %q, want a failure with %q", result.Outcome, trace.Answer, want)
		}
	}
}

func TestLoginWithACookie(t *testing.T) {
	description := strings.Replace(withLogin, `X-Token: "{login.auth.token}"`, `Cookie: "{login.headers.Set-Cookie}"`, 1)
	_, client := clientsOf(t, description, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/login" {
			http.SetCookie(w, &http.Cookie{Name: "session", Value: "hunter2", HttpOnly: true})
		} else if r.Header.Get("Cookie") != "session=hunter2" {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	if result := client.Do(t.Context(), somePut); result.Outcome != history.OK {
		t.Error(result.Error)
	}
}

func TestValuesFromInit(t *testing.T) {
	const description = "api: http\nread: GET /{key}\ninit: [PUT /init, 'PUT /mount {init.keys.0}']\nwrite: PUT /{key}?{init.table} {value}"
	_, client := clientsOf(t, description, func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); {
		case r.URL.Path == "/init":
			io.WriteString(w, `{"keys": ["hunter2", "hunter3"]}`)
		case r.URL.Path == "/mount" && string(body) == "hunter2":
			io.WriteString(w, `{"table": "hunter4"}`)
		default:
			http.Error(w, r.URL.RawQuery, http.StatusInternalServerError)
		}
	})
	if result := client.Do(t.Context(), somePut); !history.NotSent(result.Error) {
		t.Errorf("before init, got %q", result.Error)
	}
	for _, step := range []string{"init", "init[1]"} {
		var trace described.Trace
		result := client.Do(described.Traced(t.Context(), &trace), described.Ask(step, nil))
		if result.Outcome != history.OK || trace.Uncaptured != nil || strings.Contains(trace.Answer, "hunter") {
			t.Errorf("%s: %s, %v", step, trace.Answer, trace.Uncaptured)
		}
	}
	if result := client.Do(t.Context(), somePut); result.Error != "500 {init.table}" {
		t.Errorf("got %q", result.Error)
	}
}

func TestSwapByVersion(t *testing.T) {
	const description = `api: http
read: GET /{key}
write: PUT /{key} {value}
cas: { send: "PUT /{key} {value}", headers: { If-Match: "{read.headers.ETag}" } }`
	for name, c := range map[string]struct {
		read, write  int // statuses; 0 = the request must not be sent
		value        string
		outcome      history.Outcome
		won, aborted bool
	}{
		"unchanged":       {200, 200, "trial.1", history.OK, true, false},
		"another version": {200, 412, "trial.1", history.OK, false, true},
		"another value":   {200, 0, "trial.9", history.OK, false, true},
		"absent":          {404, 0, "", history.OK, false, true},
		"failed read":     {500, 0, "", history.Fail, false, false},
		"failed write":    {200, 500, "trial.1", history.Unknown, false, false},
	} {
		_, client := clientsOf(t, description, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method == http.MethodGet:
				w.Header().Set("ETag", `"7"`)
				w.WriteHeader(c.read)
				io.WriteString(w, c.value)
			case c.write == 0 || r.Header.Get("If-Match") != `"7"`:
				t.Errorf("%s: unexpected write with %v", name, r.Header)
			default:
				w.WriteHeader(c.write)
			}
		})
		got := client.Do(t.Context(), history.Request{Kind: history.CAS, Key: "k1", Expect: "trial.1", Value: "trial.2"})
		if got.Outcome != c.outcome || got.Succeeded != c.won || got.Aborted != c.aborted || got.KVs != nil {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestImpossibleReferences(t *testing.T) {
	for line, want := range map[string]string{
		"delete: DELETE /{key}?{login.token}": "{login.token} needs the field login",
		"delete: DELETE /{key}?{read.index}":  "{read.index} is only allowed in cas",
		"init: PUT /init {init.key}":          "only allowed in requests that follow this one",
		"init: []":                            "the list is empty",
		"init: [PUT /a, 'PUT /{nothing}']":    "init[1]",
		"login: POST /login":                  "no request uses its response",
	} {
		_, err := scenarios.ParseTarget("kv.yaml", []byte(head+plainHTTP+line), scenarios.Names{})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

func TestRedisLogsInOnEachConnection(t *testing.T) {
	t.Setenv("KV_PASSWORD", "hunter2")
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	const want = "*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n"
	go func() {
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			got := make([]byte, len(want))
			if io.ReadFull(conn, got); string(got) == want {
				io.WriteString(conn, "-WRONGPASS hunter2\r\n")
			}
			conn.Close()
		}
	}()
	client := open(t, "api: redis\nlogin: AUTH {env.KV_PASSWORD}", server)
	for range 2 {
		if result := client.Do(t.Context(), somePut); result.Error != "not sent: the store refused login in line 4 of the target file" {
			t.Errorf("got %q", result.Error)
		}
	}
}
