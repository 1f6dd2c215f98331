"""The client of gateway.py with a planted bug, to see that Whitewater names the client as the cause.

    whitewater run --client 'python3 examples/clients/faulty.py repeat'   sends a write again after a timeout
    whitewater run --client 'python3 examples/clients/faulty.py cache'    answers reads from a cache
    whitewater run --client 'python3 examples/clients/faulty.py crash'    ends after some requests
    whitewater run --client 'python3 examples/clients/faulty.py fail'     reports writes as failed that took effect
"""
import http.client
import sys

from gateway import Gateway, main


class Repeat(Gateway):
    """Sends a request again if there is no answer in time. The first one may still take effect."""

    def __init__(self, target):
        super().__init__(target)
        self.connection.timeout = 0.3
        self.abandoned = None

    def send(self, request):
        try:
            return super().send(request)
        except (OSError, http.client.HTTPException):
            # The first socket stays open, because etcd may drop a request whose sender has hung up.
            self.abandoned, self.connection.sock = self.connection.sock, None
            self.connection.close()
            self.connection.timeout = self.timeout
            return super().send(request)


class Cache(Gateway):
    """Remembers what it read and wrote, and doesn't notice what other clients write."""

    def __init__(self, target):
        super().__init__(target)
        self.values = {}

    def send(self, request):
        if request["f"] == "read" and request["key"] in self.values:
            return {"value": self.values[request["key"]]}
        answer = super().send(request)
        if request["f"] == "read":
            self.values[request["key"]] = answer["value"]
        return answer


class Crash(Gateway):
    """Ends after fifty requests."""

    requests = 0

    def send(self, request):
        self.requests += 1
        if self.requests == 50:
            raise RuntimeError("a planted bug")
        return super().send(request)


class Fail(Gateway):
    """Reports every fifth write as failed, although it was sent."""

    writes = 0

    def answer(self, request):
        answer = super().answer(request)
        self.writes += request["f"] == "write"
        if request["f"] == "write" and self.writes % 5 == 0:
            return {"type": "fail", "error": "a planted bug"}
        return answer


if __name__ == "__main__":
    main({"repeat": Repeat, "cache": Cache, "crash": Crash, "fail": Fail}[sys.argv[1]])
