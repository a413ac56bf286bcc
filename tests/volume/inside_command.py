"""inside_command.py SOCKET: as a host's command, starts programs for others.
inside_command.py SOCKET PROGRAM...: has that command start the program, with this process's input and output."""

import json
import socket
import subprocess
import sys
import threading


def serve(connection):
    words, streams, _, _ = socket.recv_fds(connection, 1 << 16, 3)
    with subprocess.Popen(json.loads(words), stdin=streams[0], stdout=streams[1], stderr=streams[2]) as process:
        connection.recv(1)
        process.kill()
    connection.close()


with socket.socket(socket.AF_UNIX) as end:
    if sys.argv[2:]:
        end.connect("\0" + sys.argv[1])
        socket.send_fds(end, [json.dumps(sys.argv[2:]).encode()], [0, 1, 2])
        end.recv(1)
    else:
        end.bind("\0" + sys.argv[1])
        end.listen()
        print("Ready to start programs.", flush=True)
        while True:
            threading.Thread(target=serve, args=[end.accept()[0]]).start()
