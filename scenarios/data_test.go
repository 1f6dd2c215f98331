package scenarios

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/text/units"
)

func TestFillSizesMayBeAList(t *testing.T) {
	for text, want := range map[string][]units.Size{
		"512": {512}, "[512]": {512}, "'512,4KiB'": {512, 4096}, "[512, 4KiB]": {512, 4096},
	} {
		s, err := Parse("s.yaml", []byte("version: 1\nname: s\nload: { fill: 1MB, fill-sizes: "+text+" }\n"), known)
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if !slices.Equal(s.Load.FillSizes, want) {
			t.Errorf("%s gives the sizes %v, want %v", text, s.Load.FillSizes, want)
		}
	}
}
