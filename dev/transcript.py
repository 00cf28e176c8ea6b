#!/usr/bin/env python3
"""Records what a stock redis-server answers to random commands, for the unit tests to replay without one.

  dev/transcript.py FAMILY [--seed N] [--count N] [--server redis-server] > core/node/src/test/resources/transcripts/FAMILY.txt

A line is a request as quoted words; the line behind it, which begins with '=', is the reply as it came over the wire. The commands are
those whose answers depend on nothing but the commands before them: no clock, no random choice, no order of a hash table. Every
hundredth request is DEBUG DIGEST. The same family, seed and count give the same requests.
"""
import argparse
import random
import re
import socket
import subprocess
import tempfile
import time

KEYS = ["a", "b", "c", "key:1", "", "\x00x", "num", "{t}1", "{t}2", "k" * 40]
INTEGERS = ["0", "1", "-1", "2", "7", "10", "63", "100", "-100", "2147483647", "2147483648", "-2147483648", "4294967296",
            "9223372036854775807", "-9223372036854775808", "9223372036854775808"]
NUMBERS = ["1.5", "-1.5", "1e3", "nan", "inf", "-inf", "3.0e-5", "1e400", "0x10", "+1", " 1", "1 ", "01"]
VALUES = ["x", "hello world", "1", "10", "-7", "3.14", "v" * 50, "\xff\x00bin", "", "9223372036854775806", "ohmytext", "mynewtext"]
FIELDS = ["f", "g", "1", "-1", "", "\x00", "h" * 20]
SMALL = ["0", "1", "-1", "2", "-2", "5", "-9223372036854775808", "x"]
MEMBERS = ["m", "n", "o", "", "\xff", "10", "p" * 20]
SCORES = ["0", "1", "-1", "2.5", "1e10", "-0", "inf", "-inf", "nan", "(1", "3.0000000000000004", "9007199254740993", "x"]
BOUNDS = ["-inf", "+inf", "(1", "1", "2.5", "(2.5", "0", "nan", "x"]
LEXICAL = ["-", "+", "[m", "(m", "[o", "(n", "[", "(", "m"]
DEGREES = ["13.361389", "38.115556", "15.087269", "37.502669", "-122.4194", "0", "-0.1", "85.1", "181", "x"]
SORTED = ["1", "2", "3", "10", "-7", "1.5", "1e3", " 5", "", "inf", "-inf", "0x10", "007", "x"]
SORTABLE = ["l", "l", "m", "m", "t", "s", "z", "z", "w_1", "none"]
PATTERNS = ["w_*", "h_*->f", "h_*->->", "none", "#", "*", "w_*->", "h_*->none", "->*", "\x00*"]
IDS = ["1-1", "1-2", "2", "3-*", "3-1", "5-0", "7-7", "9-*", "10", "12-*", "0-1", "0-0", "-", "+", "$", ">", "(2", "1-18446744073709551615",
       "18446744073709551615-18446744073709551615", "x", "99999999999999999999", "01-1", ""]
STREAMS = ["a", "b", "\x00x"]
GROUPS = ["g", "h", ""]
CONSUMERS = ["one", "two", "\xff"]
FUTURE = ["33177117420", "33177117420000", "1", "0", "-1", "9223372036854775807"]

USERS = ["u", "v", "a b", "u\xff"]
PLAIN_USERS = ["p", "q"]
HASH = "5e884898da28047151d0e56f8dc6292773603d0d6aabbd62a11ef721d1542d8"
# Rules whose description does not depend on which commands there are, and rules about commands.
PLAIN_RULES = ["on", "OFF", "nopass", "resetpass", "reset", "clearselectors", "sanitize-payload", "skip-sanitize-payload", ">x", "<x", "#" + HASH + "8",
               "!" + HASH + "8", "#" + HASH, "~a*", "~*", "%R~a", "%W~a", "%RW~a", "%RR~a", "%~a", "resetkeys", "allkeys", "&a", "&*", "&a b", "resetchannels",
               "allchannels", "+@all", "-@all", "allcommands", "nocommands", "(~a &b +@all)", "(%R~c)", "(~x", "&y)", "()", "", "x", "(", "~", "(on)"]
COMMAND_RULES = PLAIN_RULES + ["+get", "+GET", "-get", "+set", "-set", "+@read", "-@write", "+@string", "-@fast", "+config|get", "-config|get", "+config", "-config",
                               "+config|x", "+config|get|x", "+select|0", "-select|0", "+get|a", "+nosuch", "-nosuch", "+@nosuch", "+", "-@", "(+get ~a)", "(+set %W~b)"]
DRY = ["get", "set", "mget", "del", "config", "select", "publish", "subscribe", "psubscribe", "ping", "auth", "zinterstore", "rename", "nosuch"]
DRY_WORDS = ["a", "b", "ab", "get", "0", "1", "2", "", "x"]
NAMES = ["a", "b", "c"]
FEW = ["f", "g", "h", "1"]
COUNTS = ["1", "2", "3", "0", "-1", "x"]
FORMS = ["NX", "XX", "GT", "LT", "FIELDS", "FIELDS"]
SAME = ["a", "1", "x", "hello"]
DIGESTS = ["d24ec4f1a98c6e5b", "D24EC4F1A98C6E5B", "b6acb9d84a38ff74", "0123456789abcdef"]
REFERENCES = ["KEEPREF", "DELREF", "ACKED"]
HOTKEY_OPTIONS = ["CPU", "NET", "COUNT", "DURATION", "sample", "SLOTS", "1000000", "64", "0", "x"]
# No great index where something can be set, not even as a word too many: DEBUG DIGEST goes through all places before it.
PLACES = ["0", "1", "2", "3", "4", "5", "7", "11", "40", "200", "01", "-1", "x", "18446744073709551615"]
NOWHERE = PLACES + ["18446744073709551614", "9223372036854775808"]
ELEMENTS = ["x", "Xy", "hello world", "1", "-7", "3", "1.5", "0.25", "3.141592653589793", "1e3", "0x10", "-0", "2305843009213693952", "9223372036854775807",
            "", "\xff\x00bin", "sevenby", "eight by", "0.1", "12345.678901", "v" * 50, "w" * 1200, "inf", "001"]
TESTS = ["EXACT", "MATCH", "GLOB", "RE"]
WANTED = ["x", "X", "1", "", "*", "h*o w*", "[0-9]", "^[0-9.]+$", "o\\b", "(x|y)$", "l{2}", "v{50}", "(?i)xy", "\\d+\\.\\d+", "\\w+\\s\\w+", "[[:upper:]]", "a**", "(", "[b",
          "x{3,1}", "\\1", "(w)\\1", "\\x41?", "\\Q.5\\E", "^$", "\\<w", "hello world"]
LATER = ["1-1", "2-1", "3-1", "4-1", "5-1", "9-9", "x"]

# The words that a command may hold behind its name: a pool for each position, the last one for all that follow. What stands behind a
# colon tells several pools of a command apart.
ANY = KEYS + VALUES + INTEGERS
FAMILIES = {
    "string": {
        "set": [KEYS, VALUES + INTEGERS, ["NX", "XX", "GET", "KEEPTTL", "EXAT", "PXAT", "EX", "x"] + FUTURE],
        "get": [KEYS], "getset": [KEYS, VALUES], "getdel": [KEYS], "setnx": [KEYS, VALUES], "append": [KEYS, VALUES],
        "getex": [KEYS, ["PERSIST", "EXAT", "PXAT", "EX", "x"], FUTURE + ["PERSIST"]],
        "strlen": [KEYS], "setrange": [KEYS, ["0", "1", "7", "100", "-1", "536870912", "x"], VALUES],
        "getrange": [KEYS, INTEGERS], "substr": [KEYS, INTEGERS], "incr": [KEYS], "decr": [KEYS],
        "incrby": [KEYS, INTEGERS], "decrby": [KEYS, INTEGERS], "incrbyfloat": [KEYS, INTEGERS + NUMBERS],
        "mget": [KEYS], "mset": [KEYS, VALUES, KEYS, VALUES], "msetnx": [KEYS, VALUES, KEYS, VALUES],
        "lcs": [KEYS, KEYS, ["LEN", "IDX", "MINMATCHLEN", "WITHMATCHLEN", "1", "3", "x"]],
        "psetex": [KEYS, ["100000000", "0", "-1", "x"], VALUES], "setex": [KEYS, ["1000000", "0", "-1", "x"], VALUES],
        "object": [["ENCODING", "encoding", "x"], KEYS], "dump": [KEYS],
    },
    "bit": {
        "set": [KEYS, VALUES + INTEGERS], "setbit": [KEYS, ["0", "1", "7", "8", "100", "1000", "-1", "4294967296", "x"], ["0", "1", "2", "x"]],
        "getbit": [KEYS, ["0", "1", "7", "8", "100", "1000", "-1", "4294967295", "4294967296", "x"]], "get": [KEYS], "strlen": [KEYS],
        "del": [KEYS],
    },
    "generic": {
        "set": [KEYS, VALUES + INTEGERS], "del": [KEYS], "unlink": [KEYS], "exists": [KEYS], "touch": [KEYS], "type": [KEYS],
        "rename": [KEYS, KEYS], "renamenx": [KEYS, KEYS], "copy": [KEYS, KEYS, ["DB", "REPLACE", "1", "0", "16", "-1", "x"]],
        "move": [KEYS, ["0", "1", "15", "16", "-1", "4294967296", "x"]], "select": [["0", "0", "1", "16", "-1", "x"]],
        "swapdb": [["0", "1", "16", "x"]], "dbsize": [[]], "expireat": [KEYS, FUTURE, ["NX", "XX", "GT", "LT", "x"]],
        "pexpireat": [KEYS, FUTURE, ["NX", "XX", "GT", "LT", "x"]], "expiretime": [KEYS], "pexpiretime": [KEYS], "persist": [KEYS],
        "object": [["ENCODING", "REFCOUNT", "x"], KEYS], "dump": [KEYS], "restore": [KEYS, ["0", "-1", "x"], VALUES, ["REPLACE", "ABSTTL", "x"]],
        "keys": [KEYS], "get": [KEYS], "mget": [KEYS], "incr": [KEYS], "append": [KEYS, VALUES], "echo": [ANY], "ping": [ANY],
    },
    "hash": {
        "hset": [KEYS, FIELDS, VALUES + INTEGERS, FIELDS, VALUES + INTEGERS], "hmset": [KEYS, FIELDS, VALUES, FIELDS, VALUES],
        "hget": [KEYS, FIELDS], "hdel": [KEYS, FIELDS, FIELDS], "hexists": [KEYS, FIELDS], "hlen": [KEYS], "hstrlen": [KEYS, FIELDS],
        "hincrby": [KEYS, FIELDS, INTEGERS], "hincrbyfloat": [KEYS, FIELDS, INTEGERS + NUMBERS], "hmget": [KEYS, FIELDS, FIELDS],
        "hsetnx": [KEYS, FIELDS, VALUES], "hgetall": [KEYS], "hkeys": [KEYS], "hvals": [KEYS], "object": [["ENCODING"], KEYS],
        "dump": [KEYS], "del": [KEYS], "type": [KEYS], "set": [KEYS, VALUES], "copy": [KEYS, KEYS, ["REPLACE", "x"]],
    },
    "list": {
        "lpush": [KEYS, VALUES, VALUES + INTEGERS], "rpush": [KEYS, VALUES, VALUES + INTEGERS], "lpushx": [KEYS, VALUES], "rpushx": [KEYS, VALUES],
        "lpop": [KEYS, SMALL], "rpop": [KEYS, SMALL], "llen": [KEYS], "lindex": [KEYS, SMALL], "lset": [KEYS, SMALL, VALUES],
        "linsert": [KEYS, ["BEFORE", "AFTER", "x"], VALUES, VALUES], "lrem": [KEYS, SMALL, VALUES], "lrange": [KEYS, SMALL, SMALL],
        "ltrim": [KEYS, SMALL, SMALL], "lpos": [KEYS, VALUES, ["RANK", "COUNT", "MAXLEN", "x"], SMALL, ["RANK", "COUNT", "MAXLEN"], SMALL],
        "lmove": [KEYS, KEYS, ["LEFT", "RIGHT", "x"], ["LEFT", "RIGHT", "x"]], "rpoplpush": [KEYS, KEYS],
        "lmpop": [["1", "2", "0", "x"], KEYS, ["LEFT", "RIGHT"], ["COUNT"], SMALL], "object": [["ENCODING"], KEYS], "dump": [KEYS], "del": [KEYS],
        "type": [KEYS], "set": [KEYS, VALUES],
    },
    "set": {
        "sadd": [KEYS, INTEGERS + VALUES, INTEGERS], "srem": [KEYS, VALUES + INTEGERS, INTEGERS], "sismember": [KEYS, VALUES + INTEGERS],
        "smismember": [KEYS, VALUES, INTEGERS], "scard": [KEYS], "smove": [KEYS, KEYS, VALUES + INTEGERS],
        "sintercard": [["1", "2", "3", "0", "x"], KEYS, KEYS, ["LIMIT"], SMALL], "sinterstore": [KEYS, KEYS, KEYS], "sdiffstore": [KEYS, KEYS, KEYS],
        "sunionstore": [KEYS, KEYS, KEYS], "object": [["ENCODING"], KEYS], "del": [KEYS], "type": [KEYS], "set": [KEYS, VALUES], "rename": [KEYS, KEYS],
    },
    "zset": {
        "zadd": [KEYS, SCORES, MEMBERS, SCORES, MEMBERS], "zincrby": [KEYS, SCORES, MEMBERS], "zrem": [KEYS, MEMBERS, MEMBERS],
        "zscore": [KEYS, MEMBERS], "zmscore": [KEYS, MEMBERS, MEMBERS], "zcard": [KEYS], "zrank": [KEYS, MEMBERS], "zrevrank": [KEYS, MEMBERS],
        "zcount": [KEYS, BOUNDS, BOUNDS], "zlexcount": [KEYS, LEXICAL, LEXICAL], "zrangebyscore": [KEYS, BOUNDS, BOUNDS, ["WITHSCORES", "x"]],
        "zrevrangebyscore": [KEYS, BOUNDS, BOUNDS, ["LIMIT"], SMALL, SMALL], "zrangebylex": [KEYS, LEXICAL, LEXICAL],
        "zrange": [KEYS, SMALL, SMALL, ["REV", "WITHSCORES", "x"]], "zrevrange": [KEYS, SMALL, SMALL, ["WITHSCORES"]],
        "zrangestore": [KEYS, KEYS, SMALL, SMALL, ["REV", "x"]], "zremrangebyrank": [KEYS, SMALL, SMALL], "zremrangebyscore": [KEYS, BOUNDS, BOUNDS],
        "zremrangebylex": [KEYS, LEXICAL, LEXICAL], "zpopmin": [KEYS, SMALL], "zpopmax": [KEYS, SMALL],
        "zmpop": [["1", "2", "0", "x"], KEYS, ["MIN", "MAX", "x"], ["COUNT"], SMALL], "zunionstore": [KEYS, ["1", "2"], KEYS, KEYS],
        "zinterstore": [KEYS, ["1", "2", "x"], KEYS, KEYS, ["AGGREGATE"], ["MIN", "MAX", "SUM", "x"]], "zdiffstore": [KEYS, ["1", "2"], KEYS, KEYS],
        "zunion": [["2"], KEYS, KEYS, ["WITHSCORES", "x"]], "zinter": [["2"], KEYS, KEYS], "zdiff": [["2"], KEYS, KEYS],
        "zintercard": [["2", "x"], KEYS, KEYS, ["LIMIT"], SMALL], "object": [["ENCODING"], KEYS], "dump": [KEYS], "del": [KEYS],
        "set": [KEYS, VALUES],
    },
    "geo": {
        "geoadd": [["a", "b"], DEGREES, DEGREES, MEMBERS, DEGREES, DEGREES, MEMBERS], "geopos": [["a", "b"], MEMBERS, MEMBERS],
        "geodist": [["a", "b"], MEMBERS, MEMBERS, ["m", "km", "ft", "mi", "x"]], "geohash": [["a", "b"], MEMBERS, MEMBERS],
        "zscore": [["a", "b"], MEMBERS], "zcard": [["a", "b"]], "zrem": [["a", "b"], MEMBERS],
        "geosearch": [["a", "b"], ["FROMMEMBER"], MEMBERS, ["BYRADIUS"], ["10", "500", "9000", "-1", "x"], ["km", "mi", "x"], ["ASC", "DESC"]],
    },
    # Nothing that leaves an order open: no texts that are equal as weights, no sets but of integers. No number out of range: stock then
    # takes the next one for wrong as well, as it does not clear errno.
    "sort": {
        "rpush": [["l", "m", "d"], SORTED[:12]], "rpush:odd": [["m"], SORTED], "rpush:texts": [["t"], VALUES], "sadd": [["s"], ["1", "2", "3", "10", "-7"]],
        "zadd": [["z"], ["1", "2", "2", "0.5", "-inf"], SORTED[:10], ["1", "3"], SORTED[:10]], "del": [["l", "m", "t", "s", "d", "d"]],
        "set": [["w_1", "w_2", "w_3", "w_10", "w_-7", "w_"], SORTED[:12]], "hset": [["h_1", "h_2", "h_3", "h_"], ["f", "->"], SORTED[:12]],
        "sort": [SORTABLE, ["ASC", "DESC", "LIMIT", "GET", "BY", "x"], ["0", "1", "#", "w_*", "h_*->f"], ["2", "-1", "GET", "STORE"], ["#", "w_*", "d"]],
        "sort:by": [SORTABLE, ["BY"], PATTERNS, ["ASC", "DESC", "LIMIT", "GET"], ["0", "1", "-1"] + PATTERNS, ["3", "-1", "GET", "STORE"], ["d"] + PATTERNS],
        "sort:get": [SORTABLE, ["GET"], PATTERNS, ["GET"], PATTERNS, ["DESC", "STORE"], ["d"], ["LIMIT"], ["1"], ["2"]],
        "sort:texts": [SORTABLE, ["ALPHA"], ["DESC", "ASC", "LIMIT", "STORE"], ["0", "1", "-1", "d"], ["3", "10"], ["GET", "STORE"], ["#", "d"]],
        "sort:store": [SORTABLE, ["STORE"], ["d"], ["ALPHA", "DESC", "LIMIT"], ["0", "1"], ["2", "9223372036854775807"]],
        "sort_ro": [SORTABLE, ["BY", "GET", "ASC", "DESC"], PATTERNS, ["DESC", "GET", "STORE"], PATTERNS],
        "lrange": [["d"], ["0"], ["-1"]], "object": [["ENCODING"], ["d"]], "expireat": [["d"], ["33177117420"]], "expiretime": [["d"]],
    },
    "stream": {
        "xadd": [STREAMS, IDS, FIELDS, VALUES, FIELDS, INTEGERS], "xrange": [STREAMS, IDS, IDS, ["COUNT", "x"], SMALL], "xlen": [STREAMS],
        "xrevrange": [STREAMS, IDS, IDS, ["COUNT"], SMALL], "xdel": [STREAMS, IDS, IDS], "xsetid": [STREAMS, IDS, ["ENTRIESADDED", "x"], SMALL],
        "xtrim": [STREAMS, ["MAXLEN", "MINID", "x"], ["=", "~", "1"], SMALL + IDS, ["LIMIT"], SMALL], "xread": [["COUNT"], SMALL, ["STREAMS"], STREAMS, IDS],
        "xinfo": [["STREAM"], STREAMS, ["FULL", "x"]], "dump": [STREAMS], "copy": [STREAMS, STREAMS, ["REPLACE"]], "object": [["ENCODING"], STREAMS],
        "type": [STREAMS], "del": [STREAMS], "set": [STREAMS, VALUES],
    },
    "group": {
        "xadd": [STREAMS, IDS, FIELDS, VALUES], "xgroup": [["CREATE", "CREATE", "SETID", "DESTROY", "CREATECONSUMER", "DELCONSUMER", "x"], STREAMS, GROUPS,
                                                           ["0", "$"] + CONSUMERS, ["MKSTREAM", "ENTRIESREAD", "x"], SMALL],
        "xreadgroup": [["GROUP"], GROUPS, CONSUMERS, ["COUNT"], ["1", "2"], ["STREAMS", "NOACK"], STREAMS, [">", "0", "x"]],
        "xack": [STREAMS, GROUPS, IDS, IDS], "xpending": [STREAMS, GROUPS], "xclaim": [STREAMS, GROUPS, CONSUMERS, ["0", "x"], IDS, ["FORCE", "JUSTID", "x"]],
        "xautoclaim": [STREAMS, GROUPS, CONSUMERS, ["0", "x"], IDS, ["COUNT", "JUSTID"], SMALL], "xinfo": [["GROUPS"], STREAMS], "xdel": [STREAMS, IDS],
        "xtrim": [STREAMS, ["MAXLEN"], ["0", "1"]], "del": [STREAMS],
    },
    # Not which categories there are: today there are more.
    "acl": {
        "acl:rules": [["SETUSER"], USERS, COMMAND_RULES, COMMAND_RULES, COMMAND_RULES], "acl:rule": [["SETUSER"], USERS[:2], COMMAND_RULES],
        "acl:plain": [["SETUSER"], PLAIN_USERS, PLAIN_RULES, PLAIN_RULES], "acl:shown": [["GETUSER"], PLAIN_USERS + ["none"]],
        "acl:dry": [["DRYRUN"], USERS, DRY, DRY_WORDS, DRY_WORDS], "acl:drier": [["DRYRUN"], PLAIN_USERS + ["none"], DRY, DRY_WORDS],
        "acl:deleted": [["DELUSER"], USERS + PLAIN_USERS + ["default", "none"]], "acl:users": [["USERS"]], "acl:log": [["LOG"], ["RESET", "0", "-1", "x"]],
        "acl:other": [["WHOAMI", "HELP", "LOAD", "SAVE", "nosuch"]],
    },
    "transaction": {
        "multi": [[]], "exec": [[]], "discard": [[]], "watch": [KEYS], "unwatch": [[]], "set": [KEYS, VALUES + INTEGERS], "get": [KEYS],
        "incr": [KEYS], "incrby": [KEYS, INTEGERS], "append": [KEYS, VALUES], "del": [KEYS], "nosuch": [ANY], "select": [["0", "1", "99"]],
        "flushdb": [["ASYNC", "SYNC", "x"]], "rename": [KEYS, KEYS], "mset": [KEYS, VALUES], "expireat": [KEYS, FUTURE],
        "object": [["ENCODING"], KEYS],
    },
    # What came after Redis 7.0; recorded from a server of version 8.8.
    "fields": {
        "hset": [NAMES, FEW, VALUES, FEW, VALUES], "hmget": [NAMES, FEW, FEW], "hdel": [NAMES, FEW, FEW], "hlen": [NAMES], "hexists": [NAMES, FEW],
        "hincrby": [NAMES, FEW, ["1", "x"]], "hsetnx": [NAMES, FEW, VALUES], "hstrlen": [NAMES, FEW], "del": [NAMES], "set": [["c"], ["x"]],
        "copy": [NAMES, NAMES, ["REPLACE"]], "rename": [NAMES, NAMES], "type": [NAMES],
        "hexpireat": [NAMES, FUTURE, FORMS, ["FIELDS", "1", "2"], ["1", "2"] + FEW, FEW, FEW], "hexpireat:one": [NAMES, FUTURE, ["FIELDS"], ["1"], FEW],
        "hexpireat:last": [NAMES, FUTURE, ["FIELDS"], ["1"], FEW, FORMS], "hpexpireat": [NAMES, FUTURE, FORMS, ["FIELDS"], COUNTS, FEW, FEW],
        "hexpire": [NAMES, ["0", "-1", "x"], ["FIELDS"], ["1"], FEW], "hpexpire": [NAMES, ["0", "9223372036854775807"], ["FIELDS"], ["1"], FEW],
        "hexpiretime": [NAMES, ["FIELDS", "x"], COUNTS, FEW, FEW], "hpexpiretime": [NAMES, ["FIELDS"], ["2"], FEW, FEW], "httl": [NAMES, ["FIELDS"], ["1"], ["none"]],
        "hpersist": [NAMES, ["FIELDS", "x"], COUNTS, FEW, FEW], "hgetex": [NAMES, ["EXAT", "PXAT", "PERSIST", "FIELDS"], FUTURE, ["FIELDS", "1", "PERSIST"], COUNTS, FEW],
        "hgetex:one": [NAMES, ["FIELDS"], ["1"], FEW, ["EXAT", "PXAT", "PERSIST"], FUTURE], "hgetdel": [NAMES, ["FIELDS", "x"], COUNTS, FEW, FEW],
        "hsetex": [NAMES, ["FNX", "FXX", "EXAT", "KEEPTTL", "FIELDS"], ["FIELDS", "33177117420", "KEEPTTL", "1"], ["1", "2", "FIELDS"], FEW, VALUES],
        "hsetex:one": [NAMES, ["EXAT"], FUTURE, ["FIELDS"], ["1"], FEW, VALUES], "hsetex:two": [NAMES, ["FNX", "FXX"], ["FIELDS"], ["2"], FEW, VALUES, FEW, VALUES],
    },
    # Nothing that is no digest where one is due: stock then answers twice.
    "condition": {
        "set:free": [NAMES, SAME], "set": [NAMES, SAME, ["IFEQ", "IFNE"], SAME, ["GET", "KEEPTTL"]], "set:digest": [NAMES, SAME, ["IFDEQ", "IFDNE"], DIGESTS],
        "delex": [NAMES, ["IFEQ", "IFNE", "x"], SAME], "delex:digest": [NAMES, ["IFDEQ", "IFDNE"], DIGESTS], "delex:free": [NAMES], "digest": [NAMES], "get": [NAMES],
        "rpush": [["c"], ["x"]], "del": [NAMES], "expiretime": [NAMES], "msetex": [COUNTS, NAMES, SAME, NAMES, SAME, ["NX", "XX", "KEEPTTL", "x"]],
        "msetex:time": [["1"], NAMES, SAME, ["EXAT", "PXAT"], FUTURE, ["NX", "XX"]], "increx": [NAMES, ["BYINT", "BYFLOAT", "UBOUND"], INTEGERS],
        "increx:bounds": [NAMES, ["BYINT"], SMALL, ["UBOUND"], SMALL, ["LBOUND"], SMALL, ["SATURATE"]], "increx:time": [NAMES, ["EXAT"], FUTURE, ["ENX", "SATURATE", "PERSIST"]],
    },
    "reference": {
        "xadd": [NAMES, REFERENCES + ["MAXLEN", "NOMKSTREAM"], LATER, FIELDS, VALUES], "xadd:free": [NAMES, LATER, ["f"], VALUES],
        "xadd:trims": [NAMES, REFERENCES, ["MAXLEN"], ["1", "2", "="], LATER, ["f"], ["v"]], "xgroup": [["CREATE"], NAMES, ["g", "h"], ["0", "$"], ["MKSTREAM"]],
        "xreadgroup:whole": [["GROUP"], ["g", "h"], CONSUMERS, ["COUNT"], ["1", "2"], ["STREAMS"], NAMES, [">"]], "xack": [NAMES, ["g", "h"], LATER, LATER],
        "xackdel": [NAMES, ["g", "h", "x"], REFERENCES + ["IDS", "x"], ["IDS", "1"], COUNTS, LATER, LATER], "xackdel:one": [NAMES, ["g", "h"], REFERENCES, ["IDS"], ["1"], LATER],
        "xdelex": [NAMES, REFERENCES + ["IDS", "x"], ["IDS", "1"], COUNTS, LATER, LATER], "xdelex:one": [NAMES, REFERENCES, ["IDS"], ["1"], LATER],
        "xtrim": [NAMES, ["MAXLEN"], ["0", "1", "2", "x"], REFERENCES + ["LIMIT"]], "xlen": [NAMES], "xrange": [NAMES, ["-"], ["+"]], "xdel": [NAMES, LATER], "del": [NAMES],
    },
    # As Redis 8.6 and later answer. What GET tells has times in it.
    "hotkeys": {
        "hotkeys": [["STOP", "RESET", "stop", "x"]],
        "hotkeys:start": [["START"], ["METRICS", "METRICS", "metrics", "x"], ["1", "1", "1", "2", "0", "3", "x"], ["CPU", "NET", "net", "x"], HOTKEY_OPTIONS],
        "hotkeys:option": [["START"], ["METRICS"], ["1"], ["CPU"], ["COUNT", "DURATION", "SAMPLE", "SLOTS", "x"], ["1", "64", "65", "0", "-1", "1000000", "x"],
                           HOTKEY_OPTIONS],
    },
    "array": {
        "arset": [NAMES, PLACES, ELEMENTS, ELEMENTS], "armset": [NAMES, PLACES, ELEMENTS, PLACES, PLACES], "arget": [NAMES, NOWHERE], "armget": [NAMES, NOWHERE, NOWHERE],
        "ardel": [NAMES, NOWHERE, NOWHERE], "ardelrange": [NAMES, NOWHERE, PLACES[:7], PLACES, PLACES], "argetrange": [NAMES, PLACES, PLACES], "arlen": [NAMES],
        "arcount": [NAMES], "arinsert": [NAMES, ELEMENTS, ELEMENTS], "arnext": [NAMES], "arseek": [NAMES, PLACES], "arring": [NAMES, PLACES[1:] + ["0"], ELEMENTS, ELEMENTS],
        "arring:same": [NAMES, ["3", "4"], ELEMENTS], "arlastitems": [NAMES, SMALL, ["REV", "x"]], "arscan": [NAMES, NOWHERE, NOWHERE, ["LIMIT", "x"], SMALL],
        "arop": [NAMES, ["0"], ["200", "18446744073709551614"], ["SUM", "MIN", "MAX", "AND", "OR", "XOR", "USED", "x"]], "arop:match": [NAMES, ["200"], ["0"], ["MATCH"], ELEMENTS],
        "argrep": [NAMES, ["-", "+", "0", "x"], ["+", "-", "7"], TESTS, WANTED], "argrep:two": [NAMES, ["-"], ["+"], TESTS, WANTED, TESTS + ["x"], WANTED, ["AND", "OR", "WITHVALUES"]],
        "argrep:options": [NAMES, ["+"], ["-"], ["NOCASE", "WITHVALUES"], TESTS, WANTED, ["LIMIT"], SMALL], "dump": [NAMES], "copy": [NAMES, NAMES, ["REPLACE"]],
        "rename": [NAMES, NAMES], "del": [["a", "c"]], "type": [NAMES], "object": [["ENCODING"], NAMES], "sort": [NAMES],
    },
}


# Commands that take more words today than the recorded server knew.
NEWER = {"zrank", "zrevrank"}


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.file = self.socket.makefile("rb")

    def call(self, words):
        request = b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%s\r\n" % (len(w), w) for w in words)
        self.socket.sendall(request)
        return self.reply()

    def reply(self):
        line = self.file.readline()
        kind, rest = line[:1], line[1:-2]
        if kind in b"$=!":
            return line + (self.file.read(int(rest) + 2) if int(rest) >= 0 else b"")
        if kind in b"*~>%":
            items = max(int(rest), 0) * (2 if kind == b"%" else 1)
            return line + b"".join(self.reply() for _ in range(items))
        return line


def quoted(data):
    special = {0x22: '\\"', 0x5C: "\\\\", 0x0A: "\\n", 0x0D: "\\r", 0x09: "\\t"}
    return '"' + "".join(special.get(b) or (chr(b) if 32 <= b < 127 else "\\x%02x" % b) for b in data) + '"'


def without_descriptions(reply):
    """Vigil words the descriptions in a HELP reply differently; TranscriptTest compares the rest."""
    return re.sub(rb"\n\+    [^\r]*", b"\n+    ...", reply) if b"Subcommands are:\r\n" in reply else reply


def requests(family, rng, count):
    commands = FAMILIES[family]
    names = sorted(commands)
    for number in range(1, count + 1):
        if number % 100 == 0:
            yield ["debug", "digest"]
            continue
        name = rng.choice(names)
        pools = commands[name]
        length = len(pools)
        if rng.random() < 0.25:
            length = max(0, length + rng.choice([-1, 1, 2]))
        elif len(pools) > 2 and rng.random() < 0.5:
            length = 2
        if name in NEWER:
            length = min(length, len(pools))
        if name.endswith(":whole"):  # without some of its words it has been worded anew
            length = len(pools)
        words = [rng.choice(pools[min(i, len(pools) - 1)] or ["x"]) for i in range(length if pools != [[]] or rng.random() < 0.1 else 0)]
        yield [name.partition(":")[0]] + words


def main():
    arguments = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    arguments.add_argument("family", choices=sorted(FAMILIES))
    arguments.add_argument("--seed", type=int, default=1)
    arguments.add_argument("--count", type=int, default=2000)
    arguments.add_argument("--server", default="redis-server")
    options = arguments.parse_args()
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        server = subprocess.Popen([options.server, "--port", str(port), "--save", "", "--dir", folder, "--enable-debug-command", "yes"],
                                  stdout=subprocess.DEVNULL)
        try:
            record(options, port)
        finally:
            server.terminate()
            server.wait()


def record(options, port):
    for _ in range(100):
        try:
            connection = Connection(port)
            break
        except ConnectionRefusedError:
            time.sleep(0.05)
    print("# redis-server's answers, recorded by dev/transcript.py %s --seed %d --count %d" % (options.family, options.seed, options.count))
    for words in requests(options.family, random.Random(options.seed), options.count):
        data = [word.encode("latin-1") for word in words]
        print(" ".join(quoted(word) for word in data))
        print("= " + quoted(without_descriptions(connection.call(data))))


if __name__ == "__main__":
    main()
