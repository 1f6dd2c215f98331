package room

import (
	"maps"
	"testing"
	"testing/fstest"
)

func TestMemory(t *testing.T) {
	machine := map[string]string{
		"proc/meminfo":     "MemTotal: 24000 kB\nMemAvailable: 8000 kB\n",
		"proc/self/status": "VmRSS:\t900 kB\nRssAnon:\t100 kB\n",
	}
	const v2 = "30 20 0:26 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n"
	for name, test := range map[string]struct {
		files map[string]string
		free  int64 // 0 = the machine's
	}{
		"no groups": {},
		"version 2 without a limit": {files: map[string]string{
			"proc/self/cgroup": "0::/\n", "proc/self/mountinfo": v2,
			"sys/fs/cgroup/memory.max": "max\n", "sys/fs/cgroup/memory.current": "500\n",
		}},
		"version 2, limited by a parent, with cached files": {free: 700, files: map[string]string{
			"proc/self/cgroup": "0::/pod/container\n", "proc/self/mountinfo": v2,
			"sys/fs/cgroup/pod/container/memory.max": "5000\n", "sys/fs/cgroup/pod/container/memory.current": "400\n",
			"sys/fs/cgroup/pod/memory.max": "1000\n", "sys/fs/cgroup/pod/memory.current": "600\n",
			"sys/fs/cgroup/pod/memory.stat": "anon 300\ninactive_file 200\nactive_file 100\n",
		}},
		"version 1 in a container, which sees only its own group": {free: 450, files: map[string]string{
			"proc/self/cgroup": "5:cpu:/other\n4:memory:/docker/1f\n0::/\n",
			"proc/self/mountinfo": "39 36 0:35 /other /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu\n" +
				"40 36 0:36 /docker/1f /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n",
			"sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n", "sys/fs/cgroup/memory/memory.usage_in_bytes": "600\n",
			"sys/fs/cgroup/memory/memory.stat": "inactive_file 1\ntotal_inactive_file 50\n",
		}},
		"version 1 without a limit": {files: map[string]string{
			"proc/self/cgroup": "4:memory:/\n", "proc/self/mountinfo": "40 36 0:36 / /cg rw - cgroup cgroup rw,memory\n",
			"cg/memory.limit_in_bytes": "9223372036854771712\n", "cg/memory.usage_in_bytes": "600\n",
		}},
	} {
		files, root := maps.Clone(machine), fstest.MapFS{}
		maps.Copy(files, test.files)
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		want := Memory{Used: 100 << 10, Free: test.free, Limited: true}
		if test.free == 0 {
			want.Free, want.Limited = 8000<<10, false
		}
		if got, ok := memory(root, cgroupsOf(root)); got != want || !ok {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
	if _, ok := memory(fstest.MapFS{}, nil); ok {
		t.Error("memory is known without /proc")
	}
}
