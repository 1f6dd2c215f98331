// This part of the conformance suite makes the calls that a Go program can't. Its output must be the same on the kernel and under the tracer.
// Its arguments are the name of a case and a directory.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/sendfile.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>
#include <x86intrin.h>

// SHOW prints a call with its result, and with its error if it has failed.
#define SHOW(call) show(#call, (long)(call))

static void show(const char *call, long result) {
	printf("%s = %ld %s\n", call, result, result == -1 ? strerror(errno) : "");
}

static char buffer[1 << 16];
static volatile sig_atomic_t handled;
static int ends[2];

static void count_signal(int signal) { handled++; }

static void write_at_third_signal(int signal) {
	if (++handled == 3) {
		write(ends[1], "x", 1);
	}
}

static void handle(int signal, void (*handler)(int), int flags) {
	sigaction(signal, &(struct sigaction){.sa_handler = handler, .sa_flags = flags}, NULL);
}

static void alarm_every(int micros) {
	setitimer(ITIMER_REAL, &(struct itimerval){{0, micros}, {0, micros}}, NULL);
}

static sigset_t block(int signal) {
	sigset_t set;
	sigemptyset(&set);
	sigaddset(&set, signal);
	sigprocmask(SIG_BLOCK, &set, NULL);
	return set;
}

static int status_of(pid_t child) {
	int status;
	waitpid(child, &status, 0);
	return status & ~0x80; // whether there is a core dump depends on the machine
}

static void signals(void) {
	pipe(ends);
	handle(SIGALRM, write_at_third_signal, SA_RESTART);
	alarm_every(5000);
	SHOW(read(ends[0], buffer, 8));
	SHOW(poll(NULL, 0, -1));
	handle(SIGALRM, count_signal, 0);
	SHOW(read(ends[0], buffer, 8));
	struct timespec left;
	SHOW(nanosleep(&(struct timespec){1000, 0}, &left));
	SHOW(left.tv_sec > 900);
	alarm_every(0);

	sigset_t user = block(SIGUSR1), none, after;
	sigemptyset(&none);
	handle(SIGUSR1, count_signal, 0);
	handled = 0;
	raise(SIGUSR1);
	SHOW(poll(NULL, 0, 5) + handled);
	SHOW(ppoll(NULL, 0, NULL, &none));
	sigprocmask(SIG_BLOCK, NULL, &after);
	SHOW(handled + sigismember(&after, SIGUSR1));
	SHOW(sigtimedwait(&user, NULL, &(struct timespec){0, 1000}));
	kill(getpid(), SIGUSR1);
	SHOW(sigwaitinfo(&user, NULL));
	int fd = signalfd(-1, &user, 0);
	if (fork() == 0) {
		usleep(5000);
		_exit(kill(getppid(), SIGUSR1));
	}
	SHOW(read(fd, buffer, sizeof buffer));
	wait(NULL);

	close(ends[0]);
	handle(SIGPIPE, count_signal, 0);
	SHOW(write(ends[1], "x", 1));
	SHOW(handled);

	// RDTSC traps with SIGSEGV under the tracer, which must not cost the program its handler.
	struct sigaction action;
	handle(SIGSEGV, count_signal, 0);
	block(SIGSEGV);
	SHOW(__rdtsc() > 0);
	sigaction(SIGSEGV, NULL, &action);
	SHOW(action.sa_handler == count_signal);
}

static void post(union sigval semaphore) { sem_post(semaphore.sival_ptr); }

static void timers(void) {
	uint64_t periods;
	int fd = timerfd_create(CLOCK_MONOTONIC, 0);
	timerfd_settime(fd, 0, &(struct itimerspec){{0, 1000000}, {0, 1000000}}, NULL);
	usleep(10000);
	SHOW(read(fd, &periods, 8));
	SHOW(periods >= 10);
	timerfd_settime(fd, 0, &(struct itimerspec){0}, NULL);
	SHOW(poll(&(struct pollfd){fd, POLLIN}, 1, 5));
	timerfd_settime(fd, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = {0, 1}}, NULL);
	SHOW(read(fd, &periods, 8) + periods);

	static sem_t fired;
	timer_t timer;
	sem_init(&fired, 0, 0);
	timer_create(CLOCK_REALTIME, &(struct sigevent){.sigev_notify = SIGEV_THREAD, .sigev_notify_function = post, .sigev_value.sival_ptr = &fired}, &timer);
	timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL);
	SHOW(sem_wait(&fired));
	struct timespec now;
	clock_gettime(CLOCK_REALTIME, &now);
	SHOW(sem_timedwait(&fired, &now));
	SHOW(alarm(1000));
	SHOW(alarm(0) > 900);
	struct timeval timeout = {0, 2000}, start, end;
	SHOW(select(0, NULL, NULL, NULL, &timeout));
	SHOW(timeout.tv_usec);
	gettimeofday(&start, NULL);
	do { // a loop that only reads the clock must end
		gettimeofday(&end, NULL);
		timersub(&end, &start, &end);
	} while (end.tv_sec == 0 && end.tv_usec < 50000);
}

static void *read_forever(void *unused) { return (void *)read(ends[0], buffer, 1); }

static void *lock_and_exit(void *mutex) {
	pthread_mutex_lock(mutex);
	write(ends[1], "x", 1);
	usleep(5000);
	return NULL;
}

static void *outlive(void *main_thread) {
	SHOW(pthread_join((pthread_t)main_thread, NULL));
	return NULL;
}

static void threads(void) {
	pthread_t thread;
	void *result;
	pipe(ends);
	pthread_create(&thread, NULL, read_forever, NULL);
	usleep(5000);
	pthread_cancel(thread);
	pthread_join(thread, &result);
	SHOW(result == PTHREAD_CANCELED);

	static pthread_mutex_t mutex;
	pthread_mutexattr_t robust;
	pthread_mutexattr_init(&robust);
	pthread_mutexattr_setrobust(&robust, PTHREAD_MUTEX_ROBUST);
	pthread_mutex_init(&mutex, &robust);
	pthread_create(&thread, NULL, lock_and_exit, &mutex);
	read(ends[0], buffer, 1);
	SHOW(pthread_mutex_lock(&mutex) == EOWNERDEAD);

	pthread_create(&thread, NULL, outlive, (void *)pthread_self());
	pthread_exit(NULL);
}

static void *execute(void *unused) { return (void *)(long)execl("/bin/sh", "sh", "-c", "exit 7", NULL); }

static void *crash(void *unused) { abort(); }

// in_thread_of_child returns the status of a child process in which one of three threads calls a function.
static int in_thread_of_child(void *(*function)(void *)) {
	pthread_t thread;
	pid_t child = fork();
	if (child == 0) {
		pthread_create(&thread, NULL, read_forever, NULL);
		pthread_create(&thread, NULL, function, NULL);
		pause();
	}
	return status_of(child);
}

static void children(void) {
	pipe(ends);
	SHOW(in_thread_of_child(execute));
	SHOW(in_thread_of_child(crash));
	sem_t *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	sem_init(shared, 1, 0);
	int lock = creat("lock", 0644);
	pid_t child = fork();
	if (child == 0) {
		lockf(lock, F_LOCK, 0);
		usleep(5000);
		sem_post(shared);
		usleep(5000);
		_exit(5);
	}
	SHOW(sem_wait(shared));
	SHOW(lockf(lock, F_LOCK, 0));
	close(ends[1]);
	SHOW(read(ends[0], buffer, 1));
	SHOW(status_of(child));
	SHOW(wait(NULL));
	SHOW(system("exit 2"));
}

// events returns those of a descriptor, once it has one of the awaited ones.
static int events(int fd, int awaited) {
	struct pollfd all = {fd, POLLIN | POLLOUT | POLLRDHUP};
	poll(&(struct pollfd){fd, awaited}, 1, -1);
	poll(&all, 1, 0);
	return all.revents;
}

static int next_event(int epoll) {
	struct epoll_event event = {0};
	epoll_wait(epoll, &event, 1, 0);
	return event.events;
}

static void readiness(void) {
	int modes[] = {0, EPOLLET, EPOLLONESHOT};
	for (int i = 0; i < 3; i++) {
		int epoll = epoll_create1(0), counter = eventfd(0, EFD_NONBLOCK);
		struct epoll_event wanted = {EPOLLIN | modes[i]};
		epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &wanted);
		SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &wanted));
		for (int round = 0; round < 2; round++) {
			SHOW(next_event(epoll));
			eventfd_write(counter, 1);
			SHOW(next_event(epoll));
		}
		epoll_ctl(epoll, EPOLL_CTL_MOD, counter, &wanted);
		SHOW(events(epoll, POLLIN));
		close(counter);
		SHOW(next_event(epoll));
	}
	pipe2(ends, O_NONBLOCK);
	SHOW(write(ends[1], buffer, sizeof buffer));
	SHOW(write(ends[1], buffer, 1));
	close(ends[1]);
	SHOW(events(ends[0], POLLIN));
	SHOW(events(ends[1], POLLIN));
	SHOW(read(ends[0], (void *)8, 1));
	socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends);
	write(ends[1], "one", 3);
	write(ends[1], "three", 5);
	close(ends[1]);
	for (int i = 0; i < 3; i++) {
		SHOW(read(ends[0], buffer, 4));
	}
}

static int pending_error(int fd) {
	int error;
	getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
	return error;
}

static void sockets(void) {
	struct addrinfo *found;
	SHOW(getaddrinfo("localhost", "0", &(struct addrinfo){.ai_family = AF_INET}, &found));
	struct sockaddr *address = found->ai_addr;
	socklen_t size = found->ai_addrlen;
	int listener = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
	bind(listener, address, size);
	getsockname(listener, address, &size);
	SHOW(events(client, POLLOUT));
	SHOW(connect(client, address, size));
	SHOW(events(client, POLLOUT));
	SHOW(pending_error(client));
	SHOW(connect(client, address, size));
	listen(listener, 1);
	SHOW(connect(client, address, size));
	SHOW(events(client, POLLOUT));
	SHOW(connect(client, address, size));
	SHOW(connect(client, address, size));

	int server = accept(listener, NULL, NULL), file = open("sent", O_RDWR | O_CREAT, 0644);
	write(file, buffer, 5000);
	if (fork() == 0) {
		write(client, "head", 4);
		usleep(5000);
		_exit(sendfile(client, file, &(off_t){1000}, 9000));
	}
	SHOW(recv(server, buffer, 4004, MSG_WAITALL));
	wait(NULL);
	setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){0, 5000}, sizeof(struct timeval));
	SHOW(recv(server, buffer, 1, 0));
	shutdown(client, SHUT_WR);
	SHOW(events(server, POLLRDHUP));
	setsockopt(server, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
	close(server);
	SHOW(events(client, POLLIN));
	SHOW(send(client, "x", 1, MSG_NOSIGNAL));
	SHOW(send(client, "x", 1, MSG_NOSIGNAL));
	SHOW(shutdown(listener, SHUT_RDWR));
	SHOW(accept(listener, NULL, NULL));
	struct ifaddrs *interfaces;
	SHOW(getifaddrs(&interfaces));
	puts(interfaces->ifa_name);
}

static void datagrams(void) {
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t size = sizeof address;
	int receiver = socket(AF_INET, SOCK_DGRAM, 0), sender = socket(AF_INET6, SOCK_DGRAM, 0);
	if (sender < 0) { // the host has no IPv6
		sender = socket(AF_INET, SOCK_DGRAM, 0);
	}
	bind(receiver, &address, size);
	getsockname(receiver, &address, &size);
	SHOW(sendto(sender, "x", 1, 0, &address, size));
	struct mmsghdr messages[2] = {0};
	SHOW(recvmmsg(receiver, messages, 2, 0, &(struct timespec){0}));
}

static void files(void) {
	struct stat info;
	volatile size_t negative = -1;
	umask(077);
	int fd = creat("private", 0666);
	fstat(fd, &info);
	SHOW(info.st_mode);
	SHOW(write(fd, buffer, negative));
	chmod("private", 0444);
	open("private", O_RDWR); // only root may do that
	fstat(fd, &info);
	SHOW(info.st_mode);

	pid_t child = fork();
	if (child == 0) {
		_exit(0);
	}
	status_of(child);
	sprintf(buffer, "/proc/%d/stat", child); // as for a stale PID file
	SHOW(open(buffer, O_RDONLY));
}

static void make_mapping_writable(void) {
	int fd = open("mapped", O_RDWR | O_CREAT, 0644);
	write(fd, "x", 1);
	char *mapped = mmap(NULL, 1, PROT_READ, MAP_SHARED, fd, 0);
	SHOW(mprotect(mapped, 1, PROT_WRITE));
	fsync(fd);
	munmap(mapped, 1);
}

static void write_bytes(int fd, int count) {
	for (int i = 0; i < count; i++) {
		write(fd, "x", 1);
	}
}

// small_writes checks that unbuffered writes are visible at once. On a simulated disk, they must not take a millisecond each.
static void small_writes(void) {
	int fd = open("small", O_RDWR | O_CREAT, 0644);
	time_t start = time(NULL);
	write_bytes(fd, 10000);
	for (int i = 0; i < 10000; i++) {
		pwrite(fd, "x", 1, 19999 - i);
	}
	lseek(fd, 0, SEEK_END);
	SHOW(time(NULL) - start < 2 || getenv("REAL_KERNEL"));
	for (int crashes = 0; crashes < 2; crashes++) {
		if (fork() == 0) {
			write_bytes(fd, 100);
			crashes ? __builtin_trap() : _exit(0);
		}
		wait(NULL);
		SHOW(lseek(fd, 0, SEEK_END));
	}
	write_bytes(fd, 100);
	char *mapped = mmap(NULL, 20400, PROT_READ, MAP_PRIVATE, fd, 0);
	SHOW(mapped[20299]);
	write_bytes(fd, 100);
	SHOW(mapped[20399]);
}

// entropy prints what differs between any two runs on a real kernel.
static void entropy(void) {
	long random;
	struct stat info;
	getrandom(&random, sizeof random, 0);
	fstat(creat("new", 0644), &info);
	printf("%ld %llu %d %p %p %ld %lu %ld\n", random, __rdtsc(), getpid(), &random, malloc(1), clock(), info.st_ino, info.st_mtim.tv_nsec);
	system("date +%s.%N; od -N8 /dev/urandom; cat /proc/self/maps /proc/self/stat /proc/uptime; ls -fli .");
}

// ranges copies, frees, and reserves parts of files.
static void ranges(void) {
	int source = open("source", O_RDWR | O_CREAT, 0644), copy = open("copy", O_RDWR | O_CREAT, 0644);
	off_t from = 2, to = 4096;
	char text[4] = "";
	write(source, "abcdef", 6);
	SHOW(copy_file_range(source, &from, copy, &to, 100, 0));
	SHOW(from + to);
	SHOW(lseek(source, 1, SEEK_SET));
	SHOW(copy_file_range(source, NULL, copy, NULL, 2, 0));
	SHOW(lseek(source, 0, SEEK_CUR) + lseek(copy, 0, SEEK_CUR));
	SHOW(fallocate(copy, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 4097, 2));
	SHOW(fallocate(copy, FALLOC_FL_KEEP_SIZE, 0, 1 << 16));
	SHOW(lseek(copy, 0, SEEK_END));
	SHOW(pread(copy, text, sizeof text, 4096));
	printf("%d %d %d %d\n", text[0], text[1], text[2], text[3]);
}

static volatile int locked = 1;

static void *unlock_later(void *unused) {
	usleep(20000);
	locked = 0;
	return unused;
}

// spin_lock waits for another thread without any system call.
static void spin_lock(void) {
	pthread_t holder;
	pthread_create(&holder, NULL, unlock_later, NULL);
	while (__sync_lock_test_and_set(&locked, 1)) {
	}
	SHOW(pthread_join(holder, NULL));
	time_t start = time(NULL);
	for (long rounds = 0; rounds < 200000000; rounds++) { // without optimization, only a word on the stack changes
	}
	SHOW(time(NULL) - start < 2 || getenv("REAL_KERNEL"));
}

// spin counts its rounds, so the tracer can't tell it from a computation.
static void spin(void) {
	for (volatile long rounds = 0; !handled; rounds++) {
	}
}

int main(int argc, char **argv) {
	struct {
		const char *name;
		void (*run)(void);
	} cases[] = {
		{"signals", signals}, {"timers", timers}, {"threads", threads}, {"children", children},
		{"readiness", readiness}, {"sockets", sockets}, {"small-writes", small_writes},
		{"datagrams", datagrams}, {"files", files}, {"mprotect", make_mapping_writable},
		{"ranges", ranges}, {"spin-lock", spin_lock}, {"entropy", entropy}, {"spin", spin}, {"abort", abort},
	};
	setbuf(stdout, NULL);
	mkdir(argv[2], 0755);
	chdir(argv[2]);
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		if (strcmp(cases[i].name, argv[1]) == 0) {
			cases[i].run();
			return 0;
		}
	}
	return 2;
}
