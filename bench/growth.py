#!/usr/bin/env python3
"""How the cost of commands with many arguments grows, at ten times the arguments and ten times the data.

Usage: growth.py [--size N] [--only REGEX] NAME=COMMAND...
Prints each server's own time for the command, in milliseconds, at a tenth of the size and at the size.
Linear work grows about tenfold, and quadratic work a hundredfold. Notifications, tracking and the AOF are on.
"""
import argparse
import re

from servers import Client, Server, parse_targets

# A case is its setup commands and then the measured one, separated by ";". <...> is repeated for # from 1 to the size,
# and <<...>> to a tenth of it; %N and %n are these two counts. A command that still has a # is sent %n times.
SETS = "SADD s <m#>; SADD s# m# a b;"
ZSETS = "ZADD z <# m#>; ZADD z# 1 m# 2 a;"
HASH = "HSET h <f# v>;"
STREAM = "XADD x #-1 f v; XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >;"
STREAMS = "XADD x# 1-1 f v; XGROUP CREATE x# g 0;"
INDEX = "FT.CREATE i SCHEMA t TEXT g TAG; HSET d# t w# g v#;"
CASES = [
    "MSET <k# v>", "MSETNX <k# v>", "MSETEX %N <k# v> EX 99", "MSET <k# v>; MGET <k#>", "MSET <k# v>; DEL <k#>",
    "WATCH <k#>", "BLPOP <k#> 0.001", "BZPOPMIN <k#> 0.001", "RPUSH l <e#>", "BITFIELD b <SET u8 #0 1>",
    "SETBIT b %N0 1; SET b# x; BITOP OR d b <<b#>>", "PFADD p <e#>", "PFADD p# e#; PFMERGE d <<p#>>",
    "SADD s <#>", SETS + "SREM s <m#>", SETS + "SPOP s %n", SETS + "COPY s d", SETS + "SUNIONSTORE d s <<s#>>",
    SETS + "SDIFFSTORE d s <<s#>>", SETS + "SDIFF s <<s#>>",
    "SADD s <m#>; SADD t <m#> x y; SADD u <n#> x; SINTER s <<t>> u",
    "ZADD z <# m#>", ZSETS + "ZREM z <m#>", ZSETS + "ZUNIONSTORE d %n <<z#>>", ZSETS + "ZINTER %n <<z#>>",
    ZSETS + "COPY z z2 REPLACE; ZADD z 0 x; RENAME z z1; ZDIFF %n <<z#>>", "GEOADD g <1.# 2.# m#>",
    "HSET h <f# v>", HASH + "HDEL h <f#>", HASH + "HEXPIRE h 99 FIELDS %N <f#>", "HSETEX h EX 99 FIELDS %N <f# v>",
    HASH + "HEXPIRE h 99 FIELDS %N <f#>; HGETDEL h FIELDS %N <f#>", HASH + "HRANDFIELD h -%N",
    "XADD x * <f# v>", STREAM + "XACK x g <<#-1>>", STREAM + "XDEL x <<#-1>>", STREAM + "XCLAIM x g d 0 <<#-1>>",
    STREAM + "XACKDEL x g IDS %n <<#-1>>", STREAMS + "XREAD STREAMS <<x#>> <<0>>",
    STREAMS + "XREADGROUP GROUP g c CLAIM 9 STREAMS <<x#>> <<\\g>>", "ARMSET a <#000 v>", "ARSET a 1 <v>; ARDEL a <#>",
    "SUBSCRIBE <c#>", "PSUBSCRIBE <c#*>", "PUBSUB NUMSUB <c#>", "CLIENT TRACKING OFF; CLIENT TRACKING ON BCAST <<PREFIX p#:>>",
    "ACL SETUSER u reset <<~k# &c#>>", "ACL SETUSER u#; ACL DELUSER <<u#>>", "EVAL return(1) %N <k#>",
    "EVAL (function(t)table.foreach(ARGV,function(i,k)t[k]=i\\send)end)({}) 0 <<#" + "x" * 200 + ">>",
    "JSON.SET j $ []; JSON.ARRAPPEND j $ <#>", "JSON.SET j $ {}; JSON.MSET <j $.f# 1>",
    'JSON.SET j $ {<"f#":1,\\j>"x":1}; JSON.GET j <$.f#>', 'JSON.SET j $ {}; JSON.MERGE j $ {<"f#":1,\\j>"x":1}',
    "BF.MADD b <e#>", "CF.INSERT c CAPACITY %N ITEMS <e#>", "CMS.INITBYDIM c %N 5; CMS.INCRBY c <e# 1>",
    "TOPK.RESERVE t 100; TOPK.ADD t <e#>", "TDIGEST.CREATE t; TDIGEST.ADD t <#>", "TS.CREATE t; TS.MADD <t # 1>",
    "TS.CREATE t# LABELS l v#; TS.MGET FILTER l=(<<v#,\\j>>x)",
    INDEX + "FT.SEARCH i <<w#|\\j>>x", INDEX + "FT.SEARCH i @g:{<<v#|\\j>>x}", INDEX + "FT.SEARCH i * INKEYS %n <<d#>>",
]


def expand(template: str, size: int) -> list[list[str]]:
    """The commands of a template. \\j joins a repetition to what follows, \\g is ">" and \\s a space within a word."""
    def repeat(match: re.Match[str]) -> str:
        count = size // 10 if match[1] == "<<" else size
        return " ".join(match[2].replace("#", str(i + 1)) for i in range(count))

    text = re.sub(r"(<<?)(.*?)>>?", repeat, template.replace("%N", str(size)).replace("%n", str(size // 10)))
    text = re.sub(r"\\j ?", "", text).replace("\\g", ">")
    lines = [text.replace("#", str(i + 1)) for i in range(size // 10)] if "#" in text else [text]
    return [[word.replace("\\s", " ") for word in line.split()] for line in lines]


def measure(server: Server, admin: Client, case: str, size: int) -> float:
    *setup, command = [words for template in case.split(";") for words in expand(template, size)]
    client = server.client()
    try:
        client.pipeline([["FLUSHALL"], ["CLIENT", "TRACKING", "ON"], *setup, ["CONFIG", "RESETSTAT"]])
        client.call(*command)
        stats = admin.info("commandstats")
    finally:
        client.close()
    own = [value for name, value in stats.items() if name.lower().startswith("cmdstat_" + command[0].lower())]
    return sum(int(usec) for value in own for usec in re.findall(r"usec=(\d+)", value)) / 1000


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--size", type=int, default=20000)
    parser.add_argument("--only", default="")
    parser.add_argument("targets", nargs="+")
    args = parser.parse_args()
    servers: list[Server] = []
    try:
        for i, (name, command) in enumerate(parse_targets(args.targets)):
            servers.append(Server(name, command, 7460 + i, "--save", "", "--appendonly", "yes", "--notify-keyspace-events", "KEA"))
        admins = [server.client() for server in servers]
        for case in filter(re.compile(args.only).search, CASES):
            row = f"{case.split(';')[-1].strip():36.36}"
            for server, admin in zip(servers, admins, strict=True):
                try:
                    # The first run warms the JIT up.
                    first, small, large = (measure(server, admin, case, size) for size in (args.size, args.size // 10, args.size))
                    row += f" | {server.name} {small:6.2f} {min(first, large):7.2f}"
                except RuntimeError as error:
                    row += f" | {server.name} {error!s:.50}"
            print(row, flush=True)
    finally:
        for server in servers:
            server.kill()


if __name__ == "__main__":
    main()
