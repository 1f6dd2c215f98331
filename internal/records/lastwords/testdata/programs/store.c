// This program crashes in the way that its argument names.
#include <assert.h>
#include <execinfo.h>
#include <limits.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int last = INT_MAX;

void append_entry(int next) { assert(next == last); }
int read_entry(int *entry) { return *entry; }
static int read_header(int *header) { return *header; }
int recover_log(void) { return read_header(NULL); }
int next_term(void) { return last + 1; }
void *vote(void *unused) { last = 1; return NULL; }
void campaign(void) { last = 2; }

void report(int number) {
	void *frames[16];
	fprintf(stderr, "process %d received signal %d\n", getpid(), number);
	backtrace_symbols_fd(frames, backtrace(frames, 16), STDERR_FILENO);
	signal(number, SIG_DFL);
	raise(number);
}

int main(int argc, char **argv) {
	const char *how = argv[1];
	int *entry = malloc(sizeof *entry);
	pthread_t voter;
	if (strstr(how, "handled")) {
		signal(SIGSEGV, report);
		signal(SIGABRT, report);
	}
	if (strstr(how, "assertion")) append_entry(7);
	if (strstr(how, "null")) return read_entry(NULL);
	if (strstr(how, "overflow")) return next_term() == 0;
	if (strstr(how, "static")) return recover_log();
	if (strstr(how, "leak")) return (entry = NULL) != NULL;
	free(entry);
	if (strstr(how, "freed")) return read_entry(entry);
	if (strstr(how, "twice")) free(entry);
	pthread_create(&voter, NULL, vote, NULL);
	usleep(1000);
	campaign();
	return pthread_join(voter, NULL);
}
