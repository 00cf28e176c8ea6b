package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.List;

/** Random pipelines that shards accept, and whose replies depend on nothing but the data. */
final class Pipelines {
  private static final int TAGS = 16;

  // In these, @ is one hash tag, each ^ is any, # is a small number and % is a unique one.

  private static final List<String> READS =
      split(
          "GET @s|GET @t|LRANGE @l 0 -1|HGETALL @h|ZRANGE @z 0 -1 WITHSCORES|SMEMBERS @u|XRANGE @x"
              + " - +|JSON.GET @j|PFCOUNT @p|EXPIRETIME @s|HEXPIRETIME @h FIELDS 1 f#|XPENDING @x"
              + " g|BF.EXISTS @b #|TS.RANGE @ts - +|STRLEN @big");

  private static final List<String> ONE_SLOT =
      split(
          """
          SET @s #|INCR @s|INCRBYFLOAT @t 0.5|GETDEL @s|SET @s # NX GET|RENAME @s @t|COPY @t @s
          MSETNX @s 1 @t 2|EXPIREAT @s 900000000#|PERSIST @s|SETRANGE @big #0000 x|GET @big
          RPUSH @l # #|LPOP @l|LMOVE @l @m LEFT RIGHT|LMPOP 2 @m @l LEFT|SORT @l STORE @m
          RPUSH @l #;BLPOP @none @l 0|HSET @h f# #|HDEL @h f#|HEXPIREAT @h 9000000000 FIELDS 1 f#
          SADD @u #|SMOVE @u @v #|SUNIONSTORE @u @u @v|ZADD @z # m#|ZPOPMIN @z|PFADD @p #
          XADD @x %-1 f #|XGROUP CREATE @x g 0|XREADGROUP GROUP g c COUNT 1 STREAMS @x >
          JSON.SET @j $ [#]|JSON.ARRAPPEND @j $ #|BF.ADD @b #|TS.ADD @ts % #|TYPE @l
          HIMPORT SET @h row # #
          EVAL return(redis.call('incr',KEYS[1])) 1 @s|EVAL return(#) 0|EVAL error( 1 @s
          PUBLISH once% #|SPUBLISH @local %|PUBSUB NUMSUB news|PING|ECHO #|UNWATCH
          CLIENT SETNAME n#|CLIENT GETNAME|LPUSH @s wrong|GET|NOPE @s|ZUNION 3 @z|OBJECT NOPE @s
          """);

  private static final List<String> OUTSIDE_MULTI =
      split(
          """
          MGET ^s ^t ^s ^l|MSET ^s # ^s # ^t #|MSET ^s 1 ^s|DEL ^s ^l|UNLINK ^h ^z|EXISTS ^s ^s ^u
          TOUCH ^s ^t|EXEC|DISCARD|MULTI;EXEC|MULTI;MULTI;INCR @s;WATCH @s;EXEC|SELECT 99
          WATCH @s;SET @s #;MULTI;INCR @t;EXEC|WATCH @s;UNWATCH|BLPOP @none 0.002
          SELECT 1;MSETNX ^w 1 ^w 2;RENAME ^w ^t;DBSIZE;SELECT 0|SWAPDB 1 2
          MULTI;SELECT 1;INCR ^w;INCR ^w;EXEC;GET ^w;SELECT 0
          HIMPORT PREPARE row f1 f#|HIMPORT DISCARD row|MULTI;SELECT 1;DBSIZE;SELECT 0;EXEC
          CLIENT REPLY SKIP;INCR ^s|CLIENT REPLY OFF;INCR ^s;MGET ^s ^s;CLIENT REPLY ON
          SUBSCRIBE own;PING;GET @s;UNSUBSCRIBE|PUNSUBSCRIBE
          PUBLISH news %|SPUBLISH local %|PUBSUB NUMPAT|ACL WHOAMI
          SCRIPT LOAD return(1);EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 1 @s
          """);

  private final Rng rng;
  private final boolean expires;
  private long serial;

  /** If keys expire, nothing counts or flushes all keys, since that would depend on timing. */
  Pipelines(Rng rng, boolean expires) {
    this.rng = rng;
    this.expires = expires;
  }

  private static List<String> split(String text) {
    return List.of(text.split("[|\n]"));
  }

  String tag() {
    return "{" + rng.nextInt(TAGS) + "}";
  }

  List<String> next() {
    List<String> commands = new ArrayList<>();
    for (int left = 1 + rng.nextInt(12); left > 0; left--) {
      commands.addAll(List.of(fill(template(), tag()).split(";")));
    }
    return commands;
  }

  List<String> readAll() {
    List<String> commands = new ArrayList<>();
    for (int tag = 0; tag < TAGS; tag++) {
      for (String read : READS) {
        commands.add(fill(read, "{" + tag + "}"));
      }
    }
    return commands;
  }

  private String template() {
    return switch (rng.nextInt(12)) {
      case 0 ->
          "MULTI;" + any(ONE_SLOT) + ";" + any(ONE_SLOT) + ";" + any(split("EXEC|EXEC|DISCARD"));
      case 1, 2 -> any(OUTSIDE_MULTI);
      case 3, 4 -> any(READS);
      case 5 ->
          expires
              ? "SET brief% 1 PX #1"
              : rng.nextInt(20) > 0 ? "DBSIZE" : any(split("FLUSHDB|FLUSHALL"));
      default -> any(ONE_SLOT);
    };
  }

  private String any(List<String> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  private String fill(String template, String tag) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < template.length(); i++) {
      switch (template.charAt(i)) {
        case '@' -> text.append(tag);
        case '^' -> text.append(tag());
        case '#' -> text.append(1 + rng.nextInt(9));
        case '%' -> text.append(++serial);
        default -> text.append(template.charAt(i));
      }
    }
    return text.toString();
  }
}
