"""Types the code blocks of docs/start/production.md into one shell on ./machines, and compares the output with the page."""

import re
import select
import subprocess
import time

from support import CLONE, TIMEOUT_SECONDS, InstallTest, artifact, blocks

# The checks that the page tells the reader to repeat.
REPEATED = re.compile(r"backup list|query|info tls")
EVENT_ID = re.compile(r"\b[0-9a-f]{8}-\d+\b")
CLI = "vigil-cli --tls --cacert ca.pem"


def matches(shown: str, output: str) -> bool:
    shown = shown.replace("(integer) ", "")  # vigil-cli prints that only to a terminal
    shown, output = (EVENT_ID.sub("ID", " ".join(text.split())) for text in (shown, output))
    return bool(re.fullmatch(".*".join(re.escape(part.strip()) for part in shown.split("...")), output))


class ProductionTest(InstallTest):
    def setUp(self) -> None:
        super().setUp()
        command = [CLONE / "packaging/tests/machines", artifact("*.deb")]
        self.shell = self.enterContext(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0))
        self.addCleanup(self.shell.kill)
        self.screen = self.enterContext((self.scratch / "screen.log").open("wb", buffering=0))
        self.event_id = ""
        self.type("set -o pipefail; trap failed=1 ERR")

    def attempt(self, lines: str) -> tuple[bool, str]:
        """Returns whether every command succeeded, and what they printed."""
        self.screen.write(f"\n{time.strftime('%T')} $ {lines}\n".encode())
        self.shell.stdin.write(f"failed=0; {{ {lines}\n}} < /dev/null 2>&1; printf '%s\\0' $failed\n".encode())
        output = b""
        while not output.endswith(b"\0"):
            part = select.select([self.shell.stdout], [], [], TIMEOUT_SECONDS)[0] and self.shell.stdout.read(65536)
            self.assertTrue(part, f"the shell hangs or has ended in:\n{lines}\n{output.decode()}")
            self.screen.write(part.rstrip(b"\0"))
            output += part
        return output.endswith(b"0\0"), output[:-2].decode()

    def type(self, lines: str, shown: str = "...") -> str:
        deadline = time.monotonic() + (TIMEOUT_SECONDS if REPEATED.search(lines) else 0)
        while True:
            succeeded, output = self.attempt(lines)
            if succeeded and matches(shown, output):
                return output
            self.assertLess(time.monotonic(), deadline, f"{lines}\nshould succeed with\n{shown}\nbut printed\n{output}")
            time.sleep(2)

    def paste(self, *code: str) -> None:
        for block in code:
            for command, shown in re.findall(r"(?ms)^\$ (.*?)\n(.*?)(?=^\$ |\Z)", block) or [(block, "...")]:
                output = self.type(EVENT_ID.sub(self.event_id, command), shown)
                if EVENT_ID.search(shown):
                    self.event_id = EVENT_ID.findall(output)[-1]

    def follow(self, section: str) -> None:
        self.paste(*blocks(section))

    def test_the_page_leads_to_production_and_back_from_a_loss(self) -> None:
        self.follow("docs/start/production.md#install-the-package")
        self.follow("docs/start/production.md#create-the-passwords-and-certificates")
        self.follow("docs/start/production.md#start-the-nodes")
        self.follow("docs/start/production.md#start-the-backup")
        self.follow("docs/start/production.md#set-up-alerts")
        self.follow("docs/start/production.md#connect-the-application")
        self.check_access()
        self.check_shell_without_passwords()
        self.type("promtool query instant http://127.0.0.1:9090 'ALERTS or vector(0)'", "{} => 0 @[...]")
        self.follow("docs/start/production.md#rehearse-a-failure")
        self.follow("docs/start/production.md#rehearse-a-restore")
        self.type("ssh app1 python3 < visit.py", "1")
        _, certificates = blocks("docs/start/production.md#create-the-passwords-and-certificates")
        self.paste(certificates)
        self.follow("docs/operate/security.md#renew-a-certificate")
        serial = self.type("openssl x509 -in cert.pem -noout -serial | cut -d= -f2")
        self.type(f"{CLI} -h db3 info tls", f"... tls_server_cert_serial:{serial} ...")
        self.lose_every_node_and_restore()

    def check_access(self) -> None:
        self.type("! vigil-cli -h db1 ping")
        self.type(f"env -u REDISCLI_AUTH {CLI} -h db1 get visits", "NOAUTH ...")
        self.type(f"REDISCLI_AUTH=$APP_PASSWORD {CLI} --user app -h db2 flushall", "NOPERM ...")
        console = "curl -s --cacert ca.pem -o /dev/null -w '%{http_code}' https://db1:9121/console/status"
        self.type(console, "401")
        self.type(console + " -u anybody:$HTTP_PASSWORD", "200")
        self.type("! sudo -u nobody grep -rlsF -e $REDISCLI_AUTH -e $APP_PASSWORD -e $HTTP_PASSWORD /etc /home /var/log", "")

    def check_shell_without_passwords(self) -> None:
        checksums = "sudo sha256sum * /etc/default/vigil-backup"
        before = self.type(checksums)
        for section in ("start-the-nodes", "start-the-backup", "set-up-alerts", "connect-the-application"):
            (write,) = re.findall(r"(?ms)^[^\n]*<<END.*?^END$", "\n".join(blocks(f"docs/start/production.md#{section}")))
            self.type(f"! (unset REDISCLI_AUTH APP_PASSWORD HTTP_PASSWORD; {write}\n)", "... parameter null or not set")
        self.type(checksums, before)

    def lose_every_node_and_restore(self) -> None:
        wipe = "kill -9 $(cat /run/vigil-server.pid); systemctl stop vigil-server; rm -r /var/lib/vigil/* /etc/vigil/*"
        self.type(f"for node in db1 db2 db3; do echo '{wipe}' | ssh $node sudo sh -e; done")
        stop_backup, restore = blocks("docs/operate/restore.md#restore-after-losing-every-node")
        self.paste(stop_backup, *blocks("docs/start/production.md#start-the-nodes"), restore)
        self.type("sudo vigil backup list --from /var/lib/vigil-backup", "... new history ...")
