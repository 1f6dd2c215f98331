package speaker

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/program/rpc"
)

// These begin a request for a page, "GET /health", and one through the JSON gateway, "http KV.Put key:…".
const pageWord, gatewayWord = "GET ", "http "

// mostBytes limits an answer over HTTP.
const mostBytes = 16 << 20

func checkPage(path string) error {
	if u, err := url.ParseRequestURI(path); err != nil || u.Host != "" || !strings.HasPrefix(path, "/") || strings.Contains(path, " ") {
		return fmt.Errorf("GET %.80q: expected a path, such as /health", path)
	}
	return nil
}

func (s *Speaker) exchange(ctx context.Context, node history.NodeID, method, path string, body []byte) (status int, text []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	headers, _ := metadata.FromOutgoingContext(ctx)
	for _, token := range headers.Get(rpctypes.TokenFieldNameGRPC) {
		request.Header.Set("Authorization", token)
	}
	response, err := s.Send(node, request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	text, err = io.ReadAll(io.LimitReader(response.Body, mostBytes))
	return response.StatusCode, text, err
}

// gauges are the metrics that only depend on what the store holds, and on the member's role.
var gauges = regexp.MustCompile(`(?m)^(etcd_debugging_(?:mvcc_(?:keys_total|current_revision|compact_revision)|auth_revision)|` +
	`etcd_server_(?:has_leader|is_leader|is_learner|quota_backend_bytes)) (\S+)$`)

func (s *Speaker) page(ctx context.Context, node history.NodeID, path string) program.Answer {
	ctx, cancel := context.WithTimeout(ctx, 4*rpc.Quiet)
	defer cancel()
	status, text, err := s.exchange(ctx, node, http.MethodGet, path, nil)
	if err != nil {
		return program.Refusal(rpc.Waits)
	}
	answer := program.Answer{{Path: "status", Value: strconv.Itoa(status)}}
	switch page, _, _ := strings.Cut(path[1:], "?"); {
	case page == "metrics":
		for _, gauge := range gauges.FindAllSubmatch(text, -1) {
			answer = append(answer, program.Field{Path: string(gauge[1]), Value: string(gauge[2]), Loose: true})
		}
	case page == "health" || strings.HasPrefix(page, "livez") || strings.HasPrefix(page, "readyz"):
		// With several alarms, /health names any of them. The checks of the others come from a map.
		if lines := strings.Split(strings.TrimSpace(string(text)), "\n"); !strings.Contains(lines[0], "ALARM") {
			slices.Sort(lines)
			answer = append(answer, program.Field{Path: "body", Value: program.Remark(strings.Join(lines, "; "))})
		}
	}
	return answer
}

// gatewayPath returns the path that a method's option google.api.http gives it, or "" if it has none or streams.
func gatewayPath(m protoreflect.MethodDescriptor) (path string) {
	if m.IsStreamingServer() {
		return ""
	}
	for option, rule := range m.Options().ProtoReflect().Range {
		if option.FullName() == "google.api.http" {
			path = rule.Message().Get(option.Message().Fields().ByName("post")).String()
		}
	}
	return path
}

// post sends a call to the JSON gateway.
func (s *Speaker) post(ctx context.Context, node history.NodeID, call rpc.Call, patience time.Duration) program.Answer {
	body, err := protojson.Marshal(call.Request)
	if err != nil {
		return program.Refusal("not sent")
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	status, text, err := s.exchange(ctx, node, http.MethodPost, gatewayPath(call.Method), body)
	if err != nil {
		return program.Refusal(rpc.Waits)
	}
	var refusal struct {
		Code    codes.Code
		Message string
	}
	if status != http.StatusOK {
		_ = json.Unmarshal(text, &refusal) // without it, the status says enough
		return program.Refusal(fmt.Sprintf("%d %v: %s", status, refusal.Code, refusal.Message))
	}
	response := call.Answer()
	if err := (protojson.UnmarshalOptions{DiscardUnknown: true}).Unmarshal(text, response); err != nil {
		return program.Refusal("unreadable: " + string(text))
	}
	s.caller.Memory.Note(response.ProtoReflect())
	return s.render(call, []proto.Message{response}, 0)
}
