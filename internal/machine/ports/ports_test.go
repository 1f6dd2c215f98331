package ports

import (
	"fmt"
	"net/netip"
	"strings"
	"syscall"
	"testing"
)

func parse(list string) (Layout, error) {
	var names []string
	numbers := map[string]string{}
	for entry := range strings.SplitSeq(list, ",") {
		name, number, given := strings.Cut(entry, "=")
		names = append(names, name)
		if given {
			numbers[name] = number
		}
	}
	return Parse(names, numbers)
}

func TestInvalidNumbers(t *testing.T) {
	for list, want := range map[string]string{
		"a=80":                       "a=80: expected a port from 1024 to 65535, got 80",
		"a=65000,b=a+1000":           "got 66000",
		"a=":                         "expected a number such as 9042",
		"a,b=a*2":                    "expected a number such as 9042",
		"a=b+1,b":                    `"b" must be a port that is listed before this one`,
		"a,b=a+0":                    `port "a" has the same number`,
		"a=7000,b=7001,c=a+1":        `port "b" has the same number`,
		"a,b=a+9000,c=b+9000":        "offset of at most 10000",
		"a,b=a+99999999999999999999": "offset of at most 10000",
	} {
		if _, err := parse(list); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", list, err, want)
		}
	}
}

type closer func()

func (c closer) Close() error {
	c()
	return nil
}

// The machine offers 60000, 60001, and so on. Another program has 61000.
func TestReserve(t *testing.T) {
	for list, want := range map[string]string{
		"a,b=a+1000,c=b + 1": "[60001 61001 61002]",
		"a-1,b=a-1-1000":     "[60000 59000]",
		"a,b=60000,c=b-1":    "[60001 60000 59999]",
		"a,b=61000":          "port b=61000: address already in use",
		"a,b=a+10000":        "find a free number for port b: ",
	} {
		layout, err := parse(list)
		if err != nil {
			t.Fatal(err)
		}
		next, held := uint16(60000), 0
		reserved, err := layout.Reserve(func(number uint16, _ bool) (Reservation, error) {
			switch number {
			case 61000:
				return Reservation{}, syscall.EADDRINUSE
			case 0:
				number = next
				next++
			}
			held++
			return Reservation{netip.AddrPortFrom(netip.IPv4Unspecified(), number), closer(func() { held-- })}, nil
		})
		var numbers []uint16
		for _, r := range reserved {
			numbers = append(numbers, r.Addr.Port())
		}
		if got := fmt.Sprint(numbers, err); !strings.Contains(got, want) || held != len(reserved) {
			t.Errorf("%s: got %s with %d ports held, want %s", list, got, held, want)
		}
	}
}
