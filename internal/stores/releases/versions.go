package releases

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// commits maps the releases of etcd 3.4 to the module versions of their commits. etcd's module has no tags before 3.5, so Go
// can't find these releases by their number. Entries with a short commit hash need a proxy that can look it up.
var commits = map[string]string{
	"3.4.0":  "v0.0.0-20190830150955-898bd1351fcf",
	"3.4.1":  "v0.0.0-20190917205325-a14579fbfb1a",
	"3.4.3":  "v0.0.0-20191023171146-3cf2f69b5738",
	"3.4.4":  "v0.5.0-alpha.5.0.20200224211402-c65a9e2dd1fd",
	"3.4.7":  "v0.5.0-alpha.5.0.20200401174654-e694b7bb0875",
	"3.4.9":  "v0.5.0-alpha.5.0.20200520232829-54ba9589114f",
	"3.4.10": "v0.5.0-alpha.5.0.20200716221620-18dfb9cca345",
	"3.4.12": "v0.5.0-alpha.5.0.20200819165624-17cef6e3e9d5",
	"3.4.13": "v0.5.0-alpha.5.0.20200824191128-ae9734ed278b",
	"3.4.14": "v0.5.0-alpha.5.0.20201125193152-8a03d2e9614b",
	"3.4.15": "v0.5.0-alpha.5.0.20210226220824-aa7126864d82",
	"3.4.16": "v0.5.0-alpha.5.0.20210512015243-d19fbe541bf9",
	"3.4.17": "19e2e70e4",
	"3.4.18": "c2c9e7de0",
	"3.4.20": "1e26823",
	"3.4.21": "v0.5.0-alpha.5.0.20220915004622-85b640cee793",
	"3.4.22": "1f05498",
	"3.4.23": "c8b7831",
	"3.4.24": "6d1bfe4f9",
	"3.4.25": "v0.5.0-alpha.5.0.20230414071934-94593e63d45c",
	"3.4.26": "a603c0798",
	"3.4.34": "c123b3ea3",
	"3.4.37": "1a36b4853",
}

// Version is a release number such as 3.5.12 or 3.8.0-alpha.0.
type Version string

var form = regexp.MustCompile(`^3\.(\d{1,3})\.(\d{1,3})(-(?:alpha|beta|rc)\.\d{1,3})?$`)

// Parse reads a release number, with or without a "v" before it.
func Parse(text string) (Version, error) {
	v := Version(strings.TrimPrefix(strings.TrimSpace(text), "v"))
	if !form.MatchString(string(v)) {
		return "", fmt.Errorf("%q is not an etcd release: expected a full version from 3.4.0, such as 3.5.12", text)
	}
	if v.minor() < 4 {
		return "", fmt.Errorf("etcd %s is too old: expected 3.4.0 or newer", v)
	}
	return v, nil
}

var leadingNumber = regexp.MustCompile(`^v?3\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?`)

// Nearest returns the release that is closest to the version that a server reports, such as 3.5.21 for a vendor's 3.5.21-k3s1. For a
// release of 3.4 that can't be built, it is the last one before it that can.
func Nearest(version string) (Version, error) {
	v, err := Parse(cmp.Or(leadingNumber.FindString(version), version))
	if err != nil || v.minor() > 4 {
		return v, err
	}
	nearest := Version("3.4.0")
	for _, known := range known34() {
		if Compare(Version(known), v) <= 0 {
			nearest = Version(known)
		}
	}
	return nearest, nil
}

func (v Version) minor() int {
	minor, _ := strconv.Atoi(form.FindStringSubmatch(string(v))[1])
	return minor
}

// Compare orders releases by age.
func Compare(a, b Version) int {
	one, two := form.FindStringSubmatch(string(a)), form.FindStringSubmatch(string(b))
	for i := 1; i <= 2; i++ {
		x, _ := strconv.Atoi(one[i])
		y, _ := strconv.Atoi(two[i])
		if x != y {
			return x - y
		}
	}
	switch { // 3.8.0-rc.0 comes before 3.8.0
	case one[3] == two[3]:
		return 0
	case one[3] == "":
		return 1
	case two[3] == "":
		return -1
	}
	return strings.Compare(one[3], two[3])
}

// Program is one of the programs of a release.
type Program string

// The programs of a release. Releases before 3.5 have no etcdutl.
const (
	Etcd    Program = "etcd"
	Etcdctl Program = "etcdctl"
	Etcdutl Program = "etcdutl"
)

// Programs returns the programs of the release.
func (v Version) Programs() []Program {
	if v.minor() == 4 {
		return []Program{Etcd, Etcdctl}
	}
	return []Program{Etcd, Etcdctl, Etcdutl}
}

// source returns a program's package, and the modules with their versions as go get expects them. Tags of pre-releases may
// require other modules of etcd in an older version, so each is named.
func (v Version) source(p Program) (pkg string, modules []string, err error) {
	if !slices.Contains(v.Programs(), p) {
		return "", nil, fmt.Errorf("etcd %s has no %s", v, p)
	}
	if v.minor() == 4 {
		commit := commits[string(v)]
		if commit == "" {
			return "", nil, fmt.Errorf("the commit of etcd %s is not known; known releases of 3.4: %s", v, strings.Join(known34(), ", "))
		}
		pkg = map[Program]string{Etcd: "go.etcd.io/etcd", Etcdctl: "go.etcd.io/etcd/etcdctl"}[p]
		return pkg, []string{"go.etcd.io/etcd@" + commit}, nil
	}
	pkg = map[Program]string{
		Etcd: "go.etcd.io/etcd/server/v3", Etcdctl: "go.etcd.io/etcd/etcdctl/v3", Etcdutl: "go.etcd.io/etcd/etcdutl/v3",
	}[p]
	modules = []string{pkg, "go.etcd.io/etcd/api/v3", "go.etcd.io/etcd/client/pkg/v3", "go.etcd.io/etcd/client/v3", "go.etcd.io/etcd/pkg/v3"}
	if p == Etcdutl {
		modules = append(modules, "go.etcd.io/etcd/server/v3")
	}
	for i := range modules {
		modules[i] += "@v" + string(v)
	}
	return pkg, modules, nil
}

func known34() []string {
	return slices.SortedFunc(maps.Keys(commits), func(a, b string) int { return Compare(Version(a), Version(b)) })
}
