//go:build !whitewater_portable

package symbols

import (
	"os"
	"path"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

//go:noinline
func callee() int { _, _, line, _ := runtime.Caller(1); return line }

//go:noinline
func caller() (first, second int) {
	first = callee()
	runtime.Gosched()
	second = callee()
	return first, second
}

func nameOf(f any) string { return runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name() }

func TestCalls(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		tier.Lacks(t, "amd64, whose calls are the only ones that are recognized")
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	table, err := Read(self)
	if err != nil {
		t.Fatal(err)
	}
	found := table.Find(nameOf(caller))
	if len(found) != 1 {
		t.Fatalf("found %d functions, want 1", len(found))
	}
	returns, err := table.Calls(found[0], table.Find(nameOf(callee)))
	if err != nil || len(returns) != 2 {
		t.Fatalf("got %v, %v, want two calls", returns, err)
	}
	first, second := caller()
	for i, line := range []int{first, second} {
		if p := table.Call(returns[i]); p.Function != nameOf(caller) || path.Base(p.File) != "symbols_linux_test.go" || p.Line != line {
			t.Errorf("call %d is at %v, want line %d", i+1, p, line)
		}
	}
	if p := table.Call(1); p != (Position{}) {
		t.Errorf("address 1 is at %v", p)
	}
}

func TestNotABinary(t *testing.T) {
	if _, err := Read("symbols.go"); err == nil || !strings.Contains(err.Error(), "symbols.go") {
		t.Errorf("got %v, want an error that names the file", err)
	}
}
