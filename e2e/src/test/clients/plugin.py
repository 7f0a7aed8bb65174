"""The AWS CLI with Amazon's Session Manager plugin: a shell in a container, as at a terminal."""

import fcntl
import json
import os
import pty
import re
import struct
import subprocess
import termios
import time

AWS = ["aws", "--endpoint-url", os.environ["AWS_ENDPOINT_URL"], "--output", "text", "ecs"]
CONTAINER = '[{"name":"main","image":"host","memory":16,"command":["sleep","600"]}]'


def ecs(*words):
    return subprocess.run([*AWS, *words], check=True, capture_output=True, text=True).stdout.strip()


def aws(*words):
    return subprocess.run([*AWS[:-1], *words], check=True, capture_output=True, text=True).stdout.strip()


def allow(**statement):
    return json.dumps({"Version": "2012-10-17", "Statement": [{"Effect": "Allow", **statement}]})


def resize(terminal, rows, columns):
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))


class Terminal:
    """A command that believes that somebody sits in front of it."""

    def __init__(self, *command):
        self.process, self.terminal = pty.fork()
        if self.process == 0:
            resize(0, 40, 111)
            os.execvp(command[0], command)
        self.seen = ""

    def type(self, keys):
        os.write(self.terminal, keys.encode())

    def expect(self, pattern):
        while not re.search(pattern, self.seen):
            self.seen += os.read(self.terminal, 65536).decode(errors="replace")
        self.seen = self.seen[re.search(pattern, self.seen).end() :]

    def end(self):
        return os.waitstatus_to_exitcode(os.waitpid(self.process, 0)[1])


trust = allow(Action="sts:AssumeRole", Principal={"Service": "ecs-tasks.amazonaws.com"})
role = aws("iam", "create-role", "--role-name", "plugin", "--assume-role-policy-document", trust, "--query", "Role.Arn")
rights = allow(Action=["logs:CreateLogStream", "logs:PutLogEvents", "s3:PutObject"], Resource="*")
aws("iam", "put-role-policy", "--role-name", "plugin", "--policy-name", "log", "--policy-document", rights)
aws("logs", "create-log-group", "--log-group-name", "plugin")
aws("s3", "mb", "s3://plugin")
logging = "{logging=OVERRIDE,logConfiguration={cloudWatchLogGroupName=plugin,s3BucketName=plugin}}"
ecs("update-cluster", "--cluster", "default", "--configuration", "executeCommandConfiguration=" + logging)

ecs("register-task-definition", "--family", "plugin", "--task-role-arn", role, "--container-definitions", CONTAINER)
run = ["run-task", "--task-definition", "plugin", "--enable-execute-command"]
task = ecs(*run, "--query", "tasks[0].taskArn")
ecs("wait", "tasks-running", "--tasks", task)

shell = Terminal(*AWS, "execute-command", "--task", task, "--interactive", "--command", "/bin/sh")
shell.type("echo one$((1 + 1))three\r")
shell.expect("one2three")
# The plugin looks for the terminal's size twice a second.
shell.type("until stty size | grep '40 111'; do sleep 0.1; done\r")
shell.expect("40 111\r")
shell.type("echo be''gun; sleep 600\r")
shell.expect("begun")
shell.type("\x03")
shell.expect(r"[#$] ")
shell.type("head -c 300000 /dev/zero | tr '\\0' x; echo all$((1 + 1))\r")
shell.expect("x{300000}all2")
shell.type("exit\r")
shell.expect("Exiting session")
assert shell.end() == 0

# The object is written after the log stream.
while (key := aws("s3api", "list-objects-v2", "--bucket", "plugin", "--query", "Contents[0].Key")) == "None":
    time.sleep(0.2)
for recorded in (
    aws("s3", "cp", "s3://plugin/" + key, "-"),
    aws("logs", "get-log-events", "--log-group-name", "plugin", "--log-stream-name", key.removesuffix(".log")),
):
    assert "one2three" in recorded and "all2" in recorded, recorded[:1000]
ecs("stop-task", "--task", task)
