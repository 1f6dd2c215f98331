"""This program raises an exception, which its argument says what to do with."""
import asyncio, ctypes, faulthandler, logging, os, sys, threading


def append():
    raise IndexError(f"gap at {os.getpid()}")


def apply():
    try:
        {}["entry"]
    except KeyError:
        append()


async def replicate():
    append()


async def serve():
    asyncio.create_task(replicate())
    await asyncio.sleep(0)


how = sys.argv[1]
if how == "main":
    apply()
elif how == "thread":
    applier = threading.Thread(target=apply)
    applier.start()
    applier.join()
elif how == "task":
    asyncio.run(serve())
elif how == "signal":
    faulthandler.enable()
    ctypes.string_at(0)
else:
    try:
        apply()
    except IndexError:
        logging.exception("the request failed")
print("still serving")
