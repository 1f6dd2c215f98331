"""callbacks.py WHERE WHAT runs the function WHAT in a place where Python logs an uncaught exception, and goes on."""
import _thread, asyncio, concurrent.futures, gc, logging, multiprocessing, socket, sys


def assertion(*_):
    assert False, "the election timed out twice"


def broken(*_):
    ours, theirs = socket.socketpair()
    theirs.close()
    ours.send(b"OK")


def caught(*_):
    try:
        assertion()
    except AssertionError:
        logging.exception("Exception in callback on_commit, will retry")


def deposed(*_):
    """It fails a request whose client has already left."""
    asyncio.get_running_loop().create_future().set_exception(RuntimeError("not the leader"))


async def timer(what):
    asyncio.get_running_loop().call_later(0.001, what)


async def timers(what):
    logging.basicConfig(format="%(asctime)s %(levelname)s %(name)s: %(message)s")
    for function in broken, what, broken:
        await timer(function)


async def protocol(what):
    class Peer(asyncio.Protocol):
        data_received = what

    ours, theirs = socket.socketpair()
    theirs.send(b"vote")
    await asyncio.get_running_loop().create_connection(Peer, sock=ours)


async def stream(what):
    async def serve(reader, writer):
        what()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    socket.create_connection(server.sockets[0].getsockname()).close()


async def executor(what):
    await asyncio.wait([asyncio.get_running_loop().run_in_executor(None, what)])


async def done(what):
    future = concurrent.futures.Future()
    future.add_done_callback(what)
    future.set_result(None)


async def thread(what):
    _thread.start_new_thread(what, ())
    await asyncio.sleep(0.1)
    while _thread._count():
        await asyncio.sleep(0.01)


async def process(what):
    child = multiprocessing.get_context("fork").Process(target=what)
    child.start()
    child.join()


async def main(where, what):
    await globals()[where](globals()[what])
    await asyncio.sleep(0.2)


asyncio.run(main(*sys.argv[1:]))
gc.collect()  # a future only logs its exception when it is freed
