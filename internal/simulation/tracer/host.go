package tracer

import (
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/sandbox"
)

// HereLink is where a simulation has the directory of its target file.
const HereLink = "/here"

// Host has everything on a machine that a traced run depends on.
type Host struct {
	Processor string `json:"processor"`
	Kernel    string `json:"kernel"`
	// Directory is that of the target file; "" = there is none.
	Directory string   `json:"directory,omitempty"`
	Env       []string `json:"env"`
	// OtherDirectories are those of other builds, by Config.Links.
	OtherDirectories map[string]string `json:"other_directories,omitempty"`
	// Files has a checksum for each of Report.Inputs.
	Files map[string]string `json:"files,omitempty"`
}

// ThisHost describes this machine, without any files.
func ThisHost(directory string, config *Config) Host {
	release, _ := os.ReadFile("/proc/sys/kernel/osrelease") // a machine without /proc can't trace
	h := Host{Processor: processor(), Kernel: strings.TrimSpace(string(release)), Directory: directory, Env: config.Env}
	if !config.TrapsCPUID() {
		h.Processor += " without CPUID trapping"
	}
	return h
}

// TrapsCPUID reports whether tracers can hide the processor's random number generator from their programs.
func (c *Config) TrapsCPUID() bool { return !c.RealCPUID && sandbox.TrapsCPUID() }

var processor = sync.OnceValue(func() string {
	text, _ := os.ReadFile("/proc/cpuinfo")
	field := func(name string) []byte {
		return append(regexp.MustCompile(`(?m)^`+name+`\s*: (.*)$`).FindSubmatch(text), nil, nil)[1]
	}
	return fmt.Sprintf("%s (features %08x)", field("model name"), crc32.ChecksumIEEE(field("flags")))
})

// WithFiles returns the host with the checksums of some inputs.
func (h Host) WithFiles(inputs []string) Host {
	h.Files = map[string]string{}
	for _, input := range inputs {
		h.Files[input] = checksum(h.pathOf(input))
	}
	return h
}

func (h Host) pathOf(input string) string {
	if strings.HasPrefix(input+"/", HereLink+"/") {
		return h.Directory + strings.TrimPrefix(input, HereLink)
	}
	for link, directory := range h.OtherDirectories {
		if strings.HasPrefix(input+"/", link+"/") {
			return directory + strings.TrimPrefix(input, link)
		}
	}
	return input
}

// Changes returns a phrase for each way in which a host differs from this one. It reads the files itself.
func (h Host) Changes(now Host) (changes []string) {
	for _, part := range [][3]string{
		{"the processor", h.Processor, now.Processor},
		{"the kernel", h.Kernel, now.Kernel},
		{"the directory of the target file", h.Directory, now.Directory},
	} {
		if part[1] != part[2] {
			changes = append(changes, fmt.Sprintf("%s was %s, and is %s", part[0], part[1], part[2]))
		}
	}
	for _, variable := range h.Env {
		if name, _, _ := strings.Cut(variable, "="); !slices.Contains(now.Env, variable) {
			changes = append(changes, "the environment variable "+name+" has changed")
		}
	}
	const maxNamed = 3
	files := h.changedFiles(now)
	if len(files) > maxNamed {
		files = append(files[:maxNamed], fmt.Sprintf("%d files have changed in all", len(files)))
	}
	return append(changes, files...)
}

func (h Host) changedFiles(now Host) (changes []string) {
	for _, input := range slices.Sorted(maps.Keys(h.Files)) {
		path := now.pathOf(input)
		change := path + " has changed"
		switch was, is := h.Files[input], checksum(path); {
		case was == is:
			continue
		case was == absent:
			change = path + " is new"
		case is == absent:
			change = path + " is missing"
		case strings.HasPrefix(is, directoryPrefix):
			change = "files were added to or removed from " + path
		}
		if !slices.Contains(changes, change) {
			changes = append(changes, change)
		}
	}
	return changes
}

const absent, directoryPrefix = "absent", "names "

// checksums has those of files, by their paths, sizes, and times. A Java runtime is too large to be read after each run.
var checksums sync.Map

func checksum(path string) string {
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return absent
	case info.IsDir():
		return fmt.Sprintf("%s%08x", directoryPrefix, crc32.ChecksumIEEE([]byte(strings.Join(filesEnding(path, ""), "/"))))
	case !info.Mode().IsRegular():
		return "special"
	}
	key := fmt.Sprintln(path, info.Size(), info.ModTime().UnixNano())
	if sum, known := checksums.Load(key); known {
		return sum.(string)
	}
	file, err := os.Open(path)
	if err != nil {
		return "unreadable"
	}
	defer file.Close()
	hash := crc32.NewIEEE()
	size, _ := io.Copy(hash, file)                                                                  // an error shows in the size
	sum := fmt.Sprintf("%d bytes, %08x, modified at %d", size, hash.Sum32(), info.ModTime().Unix()) // programs can see that time
	checksums.Store(key, sum)
	return sum
}
