// This program crashes in the way that its argument names.
#include <cassert>
#include <stdexcept>
#include <string>
#include <unistd.h>

namespace kv {
template <typename Entry> struct Log {
	Entry *entries = new Entry[2];
	void append(int next, const std::string &) { assert(next == 1 && "the log has a gap"); }
	void compact() { throw std::runtime_error("no snapshot covers entry " + std::to_string(getpid())); }
	Entry at(int index) const { return entries[index]; }
};
}

int main(int, char **argv) {
	std::string how = argv[1];
	kv::Log<long> log;
	if (how == "assertion") log.append(7, how);
	if (how == "exception") log.compact();
	return log.at(2);
}
