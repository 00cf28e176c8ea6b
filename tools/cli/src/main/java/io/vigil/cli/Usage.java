package io.vigil.cli;

import io.vigil.core.base.Version;

/** What {@code --help} and {@code --version} print. */
final class Usage {
  /** The version of Redis whose client this one stands in for: scripts look for it. */
  static final String REDIS_VERSION = Version.REDIS;

  private Usage() {}

  /** The line of {@code --version}; it starts as redis-cli's does when started under that name. */
  static String version() {
    String name = System.getProperty("vigil.cli.name", "vigil-cli");
    return !name.equals("vigil-cli")
        ? name + " " + REDIS_VERSION
        : name + " " + Version.VIGIL + " (as redis-cli " + REDIS_VERSION + ")";
  }

  static final String TEXT =
      """
      Usage: vigil-cli [OPTIONS] [cmd [arg [arg ...]]]
        -h <hostname>      Server to connect to (default: 127.0.0.1).
                           Of a list such as db1,db2:6380, the first that serves.
        -p <port>          Server port (default: 6379).
        -t <seconds>       Timeout for connecting to each address (default: 0, for none).
        -s <socket>        Unix socket; overrides host and port.
        -a <password>      Password; the environment variable REDISCLI_AUTH keeps it out of the process list.
        --user <username>  User to authenticate as, with the password of -a.
        --pass <password>  The same as -a.
        --askpass          Prompt for the password.
        -u <uri>           redis://[[user:]password@]host[:port][/database]
        -n <db>            Database number.
        -r <repeat>        Run the command N times; -1 repeats forever.
        -i <interval>      With -r and --scan: seconds to wait in between, such as 0.1.
                           With --bigkeys, --memkeys and --hotkeys: per 100 SCAN calls.
        -2                 Use RESP2.
        -3                 Use RESP3.
        -x                 Read the last argument from standard input.
        -X <tag>           Read the argument <tag> from standard input.
        -d <delimiter>     Between the elements of a raw reply (default: \\n).
        -D <delimiter>     After each raw reply (default: \\n).
        -c                 Cluster mode: follow MOVED and ASK redirections.
        -e                 Exit with status 1 on an error reply.
        --tls              Connect over TLS; -u rediss://... does so too.
        --cacert <file>    CA certificates for verifying the server, in PEM format.
        --cacertdir <dir>  Directory of CA certificates (default: the system's trust store).
        --insecure         Skip verification of the server's certificate.
        --cert <file>      TLS client certificate.
        --key <file>       Private key of the client certificate.
        --sni <host>       TLS server name (SNI).
        --tls-ciphers <list> TLS 1.2 ciphers: OpenSSL names, separated by colons.
        --tls-ciphersuites <list> TLS 1.3 cipher suites, separated by colons.
        --raw              Raw replies (default when standard output is not a terminal).
        --no-raw           Formatted replies even when standard output is not a terminal.
        --quoted-input     Take the arguments as quoted strings.
        --csv              Replies as comma-separated values.
        --json             Replies as JSON (asks for RESP3 unless -2 is given).
        --quoted-json      The same in printable ASCII only.
        --show-pushes <yn> Show (yes) or hide (no) RESP3 push messages.
        --doctor           Find this node's group or cluster and report what would break or lose
                           data in a failover. Changes nothing; accepts --json. Exits with 0,
                           1 (warnings) or 2 (a failover would fail). If Sentinels have their own
                           login, set VIGIL_SENTINEL_AUTH and VIGIL_SENTINEL_USER.
        --verify           Compare every replica of this node's group or cluster with its primary,
                           under writes, and name the keys that differ. Exits with 0, 1 (a replica
                           differs) or 2 (one could not be compared). Logs in as --doctor does.
        --stat             Print server statistics every second (see -i).
        --latency          Measure round-trip latency, in milliseconds. With --raw, --csv or
                           --json, or when standard output is not a terminal: sample for one second (see -i).
        --latency-history  Like --latency, in windows of 15 seconds (see -i).
        --latency-dist     Show the latency distribution in color every second (see -i).
        --eval <file>      Run the script in the file; keys follow, then a comma by itself, then arguments.
        --bigkeys          Find the keys with the most elements, per type.
        --memkeys          Find the keys that use the most memory, per type.
        --memkeys-samples <n> Like --memkeys, sampling n elements per key.
        --hotkeys          Find the most accessed keys; requires an LFU maxmemory-policy.
        --scan             List all keys by SCAN.
        --pattern <pat>    With --scan, --bigkeys, --memkeys and --hotkeys: the keys that match.
        --quoted-pattern <pat> The same, given as a quoted string.
        --count <n>        With the same options: the COUNT of each SCAN.
        --intrinsic-latency <sec> Measure this machine's scheduling latency.
        --pipe             Bulk-load RESP commands from standard input.
        --pipe-timeout <n> With --pipe: give up after n seconds without a reply (default 30, 0 for never).
        --pipe-no-multi    With --pipe: leave out MULTI and EXEC, to replay saved writes across shards.
        --rdb <file>       Download an RDB snapshot; - writes it to standard output.
        --functions-rdb <file> Like --rdb, with functions only.
        --replica          Print the replication stream.
        --cluster <command> Create, check or change a cluster; see --cluster help.
        --verbose          Verbose output for --cluster.
        --no-auth-warning  Do not warn about a password on the command line.
        --help             This help.
        --version          The version.

      Without a command, starts an interactive shell; type "help" there.

      Examples:
        vigil-cli -p 6380 set name vigil
        cat picture.png | vigil-cli -x set picture
        vigil-cli -r -1 -i 5 info replication
        vigil-cli --eval rename-all.lua old:key new:key , 100
        vigil-cli --scan --pattern 'user:*'
      """;
}
