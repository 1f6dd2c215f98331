package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// files is a sequence of calls about files, in an empty working directory.
type files struct {
	dice
	dir  string
	open []int
}

func useFiles(d dice, dir string) {
	f := &files{dice: d, dir: dir}
	for range steps {
		if len(f.open) == 0 || d.IntN(2) == 0 {
			f.withName()
		} else {
			f.withDescriptor(d.IntN(len(f.open)))
		}
	}
	for _, fd := range f.open {
		syscall.Close(fd)
	}
}

// path returns a name for the output, and the relative or absolute path for the call.
func (f *files) path() (name, path string) {
	name = oneOf(f.dice, "a", "a", "b", "c", "d", "d/a", "d/../b", "link")
	return name, oneOf(f.dice, name, f.dir+"/"+name)
}

func (f *files) withName() {
	name, path := f.path()
	other, otherPath := f.path()
	switch f.IntN(16) {
	case 0, 1, 2, 3, 4:
		flags := oneOf(f.dice, os.O_RDONLY, os.O_WRONLY, os.O_RDWR, os.O_RDWR) | oneOf(f.dice, 0, os.O_CREATE, os.O_CREATE, os.O_CREATE|os.O_EXCL) |
			oneOf(f.dice, 0, 0, os.O_APPEND, os.O_SYNC)
		if flags&syscall.O_ACCMODE != os.O_RDONLY {
			flags |= oneOf(f.dice, 0, 0, os.O_TRUNC)
		}
		fd, err := syscall.Open(path, flags, 0o644)
		if fmt.Printf("open %s %#x: %v\n", name, flags, err); err == nil {
			f.open = append(f.open, fd)
		}
	case 5:
		fmt.Println("mkdir", name, syscall.Mkdir(path, 0o755))
	case 6:
		fmt.Println("unlink", name, syscall.Unlink(path))
	case 7:
		fmt.Println("rmdir", name, syscall.Rmdir(path))
	case 8:
		fmt.Println("rename", name, other, syscall.Rename(path, otherPath))
	case 9:
		fmt.Println("link", name, other, syscall.Link(path, otherPath))
	case 10:
		fmt.Println("symlink", name, syscall.Symlink(path, "link"))
		target, err := os.Readlink("link")
		fmt.Println("readlink", strings.Replace(target, f.dir, "DIR", 1), err == nil)
	case 11:
		fmt.Println("truncate", name, syscall.Truncate(path, f.Int64N(20)))
	case 12:
		fmt.Println("statfs", name, syscall.Statfs(path, new(syscall.Statfs_t)))
	case 13:
		at := time.Unix(f.Int64N(2e9), 0)
		if err := os.Chtimes(path, at, at); err == nil {
			fmt.Println("utimens", name, must(os.Stat(path)).ModTime().Equal(at))
		}
	case 14:
		names, _ := filepath.Glob("*")
		fmt.Println("list", names)
	default:
		var info syscall.Stat_t
		err := syscall.Stat(path, &info)
		fmt.Println("stat", name, describe(info), err)
	}
}

func describe(info syscall.Stat_t) string {
	if info.Mode&syscall.S_IFMT != syscall.S_IFREG {
		return fmt.Sprintf("type %#o", info.Mode&syscall.S_IFMT)
	}
	return fmt.Sprint(info.Size, " bytes")
}

func (f *files) withDescriptor(i int) {
	fd, buffer := f.open[i], make([]byte, 1+f.IntN(12))
	show := func(call string, n int, err error) {
		fmt.Printf("%s %d: %d %q %v\n", call, i, n, buffer[:max(0, n)], err)
	}
	var info syscall.Stat_t
	must(0, syscall.Fstat(fd, &info))
	switch f.IntN(14) {
	case 0, 1:
		n, err := syscall.Write(fd, f.text())
		fmt.Println("write", i, n, err)
	case 2:
		n, err := syscall.Pwrite(fd, f.text(), f.Int64N(20))
		fmt.Println("pwrite", i, n, err)
	case 3, 4:
		n, err := syscall.Read(fd, buffer)
		show("read", n, err)
	case 5:
		n, err := syscall.Pread(fd, buffer, f.Int64N(20))
		show("pread", n, err)
	case 6:
		if info.Mode&syscall.S_IFMT == syscall.S_IFREG {
			at, err := syscall.Seek(fd, f.Int64N(10), f.IntN(3))
			fmt.Println("lseek", i, at, err)
		}
	case 7:
		fmt.Println("ftruncate", i, syscall.Ftruncate(fd, f.Int64N(20)))
	case 8:
		fmt.Println("fsync", i, syscall.Fsync(fd))
	case 9:
		f.open = append(f.open, must(syscall.Dup(fd)))
	case 10:
		if other := oneOf(f.dice, f.open...); other != fd {
			fmt.Println("dup3", i, syscall.Dup3(fd, other, 0))
		}
	case 11:
		fmt.Println("flock", i, syscall.Flock(fd, syscall.LOCK_NB|oneOf(f.dice, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)))
	case 12:
		fmt.Println("fstat", i, describe(info))
	default:
		fmt.Println("close", i, syscall.Close(fd))
		f.open = slices.Delete(f.open, i, i+1)
	}
}
