package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay"
)

// goSettings are those that go env reports.
type goSettings struct{ GOVERSION, GOROOT, GOMODCACHE, GOEXPERIMENT, GOTOOLCHAIN string }

// release returns the toolchain's name, without the experiments that it was built with.
func (g goSettings) release() string {
	name, _, _ := strings.Cut(g.GOVERSION, " ")
	name, _, _ = strings.Cut(name, "-")
	return name
}

// wish is what is asked of a toolchain, besides that simulations support it. The zero value asks nothing.
type wish struct {
	exactly string // that of a run that is replayed; another one is used if it can't be had
	atLeast string // what a go.mod needs
}

// chooseGo returns the Go on the PATH if it will do, and otherwise has it fetch another toolchain. It tells say why.
func chooseGo(ctx context.Context, w wish, say func(string)) (goSettings, error) {
	if _, err := exec.LookPath("go"); err != nil {
		return goSettings{}, cannotSimulate(err, "simulated programs are built with Go; install it from https://go.dev/dl")
	}
	installed, err := askGo(ctx)
	if err != nil {
		return installed, cannotSimulate(err, "")
	}
	have := installed.release()
	if w.exactly != have && w.allows(w.exactly) {
		fetched, err := installed.fetch(ctx, w.exactly, "the run was built with "+w.exactly, say)
		if err == nil || ctx.Err() != nil {
			return fetched, err
		}
		say(err.Error())
	}
	if w.allows(have) {
		return installed, nil
	}
	supported := "simulations support " + supportedReleases()
	if w.atLeast == "" {
		return installed.fetch(ctx, overlay.Toolchains[len(overlay.Toolchains)-1], supported, say)
	}
	why := "go.mod needs " + w.atLeast + " or later"
	candidates := append(slices.Clone(overlay.Toolchains), w.atLeast)
	i := slices.IndexFunc(candidates, w.allows)
	if i < 0 {
		return installed, cannotSimulate(fmt.Errorf("%s, and %s", why, supported), "use an older version of the server, or a newer one of Whitewater")
	}
	return installed.fetch(ctx, candidates[i], why, say)
}

func (w wish) allows(toolchain string) bool {
	return overlay.Supports(toolchain) && version.Compare(toolchain, w.atLeast) >= 0
}

func supportedReleases() string {
	var all []string
	for _, toolchain := range overlay.Toolchains {
		all = append(all, version.Lang(toolchain))
	}
	return strings.Join(all, " and ")
}

// fetch has the installed go command switch to a toolchain, which it downloads the first time. A user who has turned that off keeps it off.
func (g goSettings) fetch(ctx context.Context, toolchain, why string, say func(string)) (goSettings, error) {
	why = fmt.Sprintf("%s, and the go command is %s", why, g.release())
	install := "install " + toolchain + " from https://go.dev/dl"
	setting := toolchain
	switch {
	case g.GOTOOLCHAIN == "local":
		return g, cannotSimulate(errors.New(why+"; GOTOOLCHAIN=local keeps it from fetching another toolchain"), "set GOTOOLCHAIN="+toolchain+", or "+install)
	case strings.HasSuffix(g.GOTOOLCHAIN, "path"): // toolchains may only come from the PATH
		setting += "+path"
	}
	say(fmt.Sprintf("%s: using %s, which the go command downloads once", why, toolchain))
	fetched, err := askGo(ctx, "GOTOOLCHAIN="+setting)
	switch {
	case err != nil:
		return g, cannotSimulate(fmt.Errorf("%s, which couldn't fetch %s: %w", why, toolchain, err), "check the network and GOPROXY, or "+install)
	case fetched.release() != toolchain:
		return g, cannotSimulate(errors.New(why+", which can't switch to another toolchain"), install)
	}
	return fetched, nil
}

// askGo asks outside of any module, so that no go.mod chooses the toolchain.
func askGo(ctx context.Context, env ...string) (settings goSettings, err error) {
	out, err := gocommand.Builder{Dir: os.TempDir(), Env: env}.Run(ctx, "env", "-json", "GOVERSION", "GOROOT", "GOMODCACHE", "GOEXPERIMENT", "GOTOOLCHAIN")
	if err == nil {
		err = json.Unmarshal(out, &settings)
	}
	return settings, err
}

func cannotSimulate(err error, hint string) error {
	return &cluster.EnvironmentError{Doing: "simulate", Err: err, Hint: hint}
}

var requiresGo = regexp.MustCompile(`requires go ?>= ?(\d[\w.]*\w)`)

// neededGo returns the toolchain that a failed build has asked for, or "". Only the go command knows all modules that have a say in that.
func neededGo(err error) (newest string) {
	if err == nil {
		return ""
	}
	for _, found := range requiresGo.FindAllStringSubmatch(err.Error(), -1) {
		if version.Compare("go"+found[1], newest) > 0 {
			newest = "go" + found[1]
		}
	}
	return newest
}
