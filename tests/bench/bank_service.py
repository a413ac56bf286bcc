"""Serves a new bank on one thread: bank_service DATABASE PORT ACCOUNTS. Each request and response is one byte."""

import selectors
import socket
import sys

from tests.bench.bank import Bank, connect

TRANSFER, READS = b"t", b"r"
# So many that the round trip does not count.
READS_PER_REQUEST = 2000
READY = "The bank is open."


def serve(bank: Bank, port: int) -> None:
    with socket.create_server(("127.0.0.1", port)) as listener, selectors.DefaultSelector() as selector:
        selector.register(listener, selectors.EVENT_READ)
        print(READY, flush=True)
        while True:
            for ready in [key.fileobj for key, _ in selector.select()]:
                if ready is listener:
                    selector.register(listener.accept()[0], selectors.EVENT_READ)
                elif request := ready.recv(1):
                    for work in [bank.transfer] if request == TRANSFER else [bank.read] * READS_PER_REQUEST:
                        work()
                    ready.sendall(request)
                else:
                    selector.unregister(ready)
                    ready.close()


if __name__ == "__main__":
    with connect(sys.argv[1]) as database:
        serve(Bank(database, int(sys.argv[3])), int(sys.argv[2]))
