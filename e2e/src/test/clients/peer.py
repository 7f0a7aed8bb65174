"""The task of ThreeHostsIT. Port 5432 answers other tasks; port 80 takes the test's requests."""

import os
import socket
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PORT = 5432
watched = 0  # The number of rounds, or the error that ended them.


def start(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def answer(connection):
    with connection:
        while connection.recv(1):
            connection.send(f"{connection.getpeername()[0]} {connection.getsockname()[0]}".encode())


def accept(server):
    while True:
        start(answer, server.accept()[0])


def exchange(connection):
    connection.send(b"?")
    reply = connection.recv(99).decode()
    if not reply:
        raise ConnectionError("closed by the peer")
    return reply


def call(address):
    # A lost packet is sent again after one second, which is too late.
    with socket.create_connection((address, PORT), timeout=0.9) as connection:
        connection.settimeout(10)
        return exchange(connection)


def watch(address):
    """Each round uses one connection that stays open and one new connection."""
    global watched
    try:
        with socket.create_connection((address, PORT), timeout=10) as connection:
            while True:
                exchange(connection)
                call(address)
                watched += 1
                time.sleep(0.05)
    except OSError as error:
        watched = f"{error!r} after {watched} rounds"


class Requests(BaseHTTPRequestHandler):
    def do_GET(self):
        _, request, address = self.path.split("/")
        if request == "watch":
            start(watch, address)
        try:
            reply = call(address) if request == "call" else str(watched)
        except TimeoutError:
            reply = "timeout"
        except OSError as error:
            reply = repr(error)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(reply.encode())

    def log_message(self, *arguments):
        """The greeting is the only log line."""


print(os.environ["GREETING"], flush=True)
# The HTTP server looks up its own name, and the test's network has no name server.
socket.getfqdn = str
start(accept, socket.create_server(("", PORT)))
ThreadingHTTPServer(("", 80), Requests).serve_forever()
