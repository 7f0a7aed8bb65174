"""The clients of HttpsGuideIT: https_load.py ROOT_CERTIFICATE NAME...

For each name, it sends ten requests a second of each kind: on new connections over IPv4 and over IPv6, and on one
connection that it keeps. A new connection resolves the name again and tries only one of its addresses. Nothing is retried.
Each request prints its start in milliseconds, its kind, the name, and "ok SERIAL" or "failed REASON".
"""

import http.client
import random
import socket
import ssl
import sys
import threading
import time

INTERVAL = 0.1
TIMEOUT = 5
MAX_SECONDS = 1800
FAMILIES = {"ipv4": socket.AF_INET, "ipv6": socket.AF_INET6, "kept": socket.AF_INET}
context = ssl.create_default_context(cafile=sys.argv[1])
printing = threading.Lock()


def connect(kind, name):
    address = random.choice(socket.getaddrinfo(name, 443, FAMILIES[kind], socket.SOCK_STREAM))[4]
    connection = http.client.HTTPConnection(name, 443)
    connection.auto_open = False
    connection.sock = context.wrap_socket(socket.create_connection(address[:2], TIMEOUT), server_hostname=name)
    return connection


def request(kind, name, kept=None):
    started = time.time()
    connection = kept
    try:
        connection = kept or connect(kind, name)
        connection.request("GET", "/")
        serial = connection.sock.getpeercert()["serialNumber"]
        response = connection.getresponse()
        body = response.read().decode()
        served = response.status == 200 and body.startswith(name.split(".")[0] + " greets ")
        outcome = f"ok {serial}" if served else f"failed {response.status} {body!r}"
    except (OSError, http.client.HTTPException) as error:
        outcome = f"failed {error!r}"
    if connection and not kept:
        connection.close()
    with printing:
        print(int(started * 1000), kind, name, outcome, flush=True)


def start(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def repeat(kind, name):
    kept = connect(kind, name) if kind == "kept" else None
    while True:
        if kept:
            request(kind, name, kept)
        else:
            start(request, kind, name)
        time.sleep(INTERVAL)


for site in sys.argv[2:]:
    for each in FAMILIES:
        start(repeat, each, site)
time.sleep(MAX_SECONDS)
