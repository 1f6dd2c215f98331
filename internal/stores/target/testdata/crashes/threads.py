"""threads.py WHERE WHAT... runs the functions WHAT at the same time, each in a thread, a task of a group, or a request handler."""
import socket, sys, threading

where, names = sys.argv[1], sys.argv[2:]


def assertion():
    assert False, "the election timed out twice"


def broken():
    ours, theirs = socket.socketpair()
    theirs.close()
    ours.send(b"OK")


def wrapped():
    try:
        broken()
    except OSError as error:
        raise RuntimeError("n2 is gone") from error


def mishandled():
    try:
        broken()
    except OSError:
        None.close()


def torn():
    import pickle
    pickle.load(open("/dev/null", "rb"))


def closed():
    import pickle
    ours, theirs = socket.socketpair()
    theirs.close()
    pickle.load(ours.makefile("rb"))


def buffered():
    sys.stdout.buffer.raw.write(b"n1 is a follo")
    assertion()


def leave():
    try:
        assertion()
    except AssertionError:
        import traceback
        traceback.print_exc()
        sys.exit(1)


def run(name):
    together.wait()
    globals()[name]()


def handle(name):
    import socketserver
    server = socketserver.TCPServer(("127.0.0.1", 0), lambda *_: run(name))
    with socket.create_connection(server.server_address):
        server.handle_request()


async def task(name):
    globals()[name]()


async def group():
    async with asyncio.TaskGroup() as tasks:
        for name in names:
            tasks.create_task(task(name))


together = threading.Barrier(len(names))
if where == "main":
    run(names[0])
elif where == "group":
    import asyncio
    threading.Thread(target=asyncio.run, args=[group()]).start()
else:
    for name in names:
        threading.Thread(target=handle if where == "handler" else run, args=[name]).start()
