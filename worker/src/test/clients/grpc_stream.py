"""Serves gRPC on one port, and calls it through a proxy on another: grpc_stream.py SERVER_PORT PROXY_PORT."""
import queue
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc

OPTIONS = [("grpc.max_metadata_size", 65536), ("grpc.enable_http_proxy", 0)]


def echo(messages, context):
    yield b"hello"
    yield from messages
    context.abort(grpc.StatusCode.NOT_FOUND, "x" * 12000)


server = grpc.server(ThreadPoolExecutor(8), options=OPTIONS)
server.add_generic_rpc_handlers([grpc.method_handlers_generic_handler("a.B", {"Echo": grpc.stream_stream_rpc_method_handler(echo)})])
server.add_insecure_port("127.0.0.1:" + sys.argv[1])
server.start()
call = grpc.insecure_channel("127.0.0.1:" + sys.argv[2], OPTIONS).stream_stream("/a.B/Echo")


def start():
    outgoing = queue.Queue()
    incoming = call(iter(outgoing.get, None), timeout=300)
    assert next(incoming) == b"hello"
    return outgoing, incoming


requests, responses = start()
for size in range(300):
    unused, cancelled = start()
    cancelled.cancel()
    unused.put(None)
    requests.put(bytes(size * 1000))
    assert next(responses) == bytes(size * 1000)
requests.put(None)
try:
    next(responses)
except grpc.RpcError as error:
    print(error.code().name, len(error.details()))
server.stop(0).wait()
