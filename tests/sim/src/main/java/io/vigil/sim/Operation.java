package io.vigil.sim;

import io.vigil.core.keyspace.ValueType;
import io.vigil.core.resp.Reply;
import io.vigil.core.type.DataTypes;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

/**
 * A write that is safe to retry, with read commands that tell whether a server has its effect. No
 * operation undoes another, so an acknowledged one can be looked for at any later time.
 */
record Operation(Type type, String tag, long id) {
  /** Commands and probes. In the templates, {@code @} is the hash tag and {@code #} the id. */
  enum Type {
    STRING("SET @string:# # NX", "STRLEN @string:#"),
    TTL("SET @short:# # PX 300;SET @long:# # EX 86400", "TTL @long:#"),
    HASH("HSET @hash # #", "HEXISTS @hash #"),
    FIELD_TTL("HSET @fields # # short 1;HPEXPIRE @fields 300 FIELDS 1 short", "HEXISTS @fields #"),
    LIST("RPUSH @list #", "EVAL_RO return(redis.call('LPOS',KEYS[1],ARGV[1])and(1)) 1 @list #"),
    SET("SADD @set #", "SISMEMBER @set #"),
    ZSET("ZADD @zset # #", "ZSCORE @zset #"),
    REJSON_RL(
        "MULTI;JSON.SET @json $ {} NX;JSON.SET @json $.n# [#,0.#];EXEC", "JSON.TYPE @json .n#"),
    STREAM("XADD @stream:# * field #", "XLEN @stream:#"),
    ARRAY("ARSET @array # #", "ARGET @array #"),
    MBBLOOM("BF.INSERT @bloom ERROR 1e-15 CAPACITY 2 ITEMS #", "BF.EXISTS @bloom #"),
    /** Estimates cannot prove a write, so these record it in a set. Replicas must still agree. */
    MBBLOOMCF(sketch("'CF.RESERVE',k,8,'EXPANSION',2", "'CF.ADDNX',k,#", "cf"), "SISMEMBER @set #"),
    CMSK_TYPE(sketch("'CMS.INITBYDIM',k,9,3", "'CMS.INCRBY',k,#,2", "cms"), "SISMEMBER @set #"),
    TOPK_TYPE(
        sketch("'TOPK.RESERVE',k,3,2,2,0.9", "'TOPK.INCRBY',k,#,3", "topk"), "SISMEMBER @set #"),
    TDIS_TYPE(
        sketch(
            "'TDIGEST.CREATE',k,'COMPRESSION',3",
            "'TDIGEST.ADD',k,#,#%7,#%5)redis.call((#%3<1)and'TDIGEST.CDF'or'TDIGEST.ADD',k,1",
            "digest"),
        "SISMEMBER @set #"),
    /** Feeds a compaction, often out of order, and a counter that reads the clock. */
    TSDB_TYPE(
        "EVAL redis.call('TS.ADD',KEYS[1],ARGV[1],ARGV[1],'CHUNK_SIZE',48,'ON_DUPLICATE','LAST')"
            + "redis.pcall('TS.CREATE',KEYS[2])"
            + "redis.pcall('TS.CREATERULE',KEYS[1],KEYS[2],'AGGREGATION','twa',50)"
            + "redis.pcall('TS.INCRBY',KEYS[3],1) 3 @series @compaction @counter #",
        "EVAL_RO return(redis.pcall('TS.RANGE',KEYS[1],ARGV[1],ARGV[1])[1]and(1)) 1 @series #"),
    /** Also moves one element about, which removes it from the graph. */
    VECTORSET(
        "VADD @vectors VALUES 3 0.# 1 -1 moving M 4 EF 8;VADD @vectors VALUES 3 # 0.# 99 # M 4 EF"
            + " 8",
        "VISMEMBER @vectors #"),
    BITMAP("SETBIT @bits # 1", "GETBIT @bits #"),
    HYPERLOGLOG("PFADD @hll:# #", "EXISTS @hll:#"),
    GEO("GEOADD @geo 13.4 52.5 #", "ZSCORE @geo #"),
    TRANSACTION("MULTI;SADD @set #;HSET @hash # #;EXEC", "SISMEMBER @set #;HEXISTS @hash #"),
    SCRIPT(
        "EVAL redis.call('SADD',KEYS[1],ARGV[1])redis.call('ZADD',KEYS[2],1,ARGV[1]) 2 @set @zset"
            + " #",
        "SISMEMBER @set #;ZSCORE @zset #"),
    /** Pushes a job at most once, however often it is retried. */
    ENQUEUE(
        "EVAL return(redis.call('SADD',KEYS[1],ARGV[1])>0)and(redis.call('RPUSH',KEYS[2],ARGV[1]))"
            + " 2 @jobs @queue #",
        "SISMEMBER @jobs #"),
    /** Its id is the job that it popped, which must be known and no longer queued. */
    BLOCKING_POP(
        "BLPOP @queue 1",
        "EVAL_RO return(not(redis.call('LPOS',KEYS[2],ARGV[1])))"
            + "and(redis.call('SISMEMBER',KEYS[1],ARGV[1])) 2 @jobs @queue #");

    private final String commands;
    private final String probes;

    Type(String commands, String probes) {
      this.commands = commands;
      this.probes = probes;
    }

    /** A script that creates the key {@code k} if it is missing, and updates it. */
    private static String sketch(String create, String update, String key) {
      return ("EVAL return(function(k)redis.pcall(" + create + ")redis.call(" + update + ")")
          + ("return(redis.call('SADD',KEYS[2],ARGV[1]))end)(KEYS[1]) 2 @" + key + " @set #");
    }

    /**
     * The mix to draw from. Fails unless each registered data type has an operation of its name,
     * such as REJSON_RL for ReJSON-RL and MBBLOOM for MBbloom--.
     */
    static List<Type> workload(DataTypes registry) {
      Set<Type> mix = EnumSet.of(STRING, TTL, FIELD_TTL);
      mix.addAll(EnumSet.range(BITMAP, BLOCKING_POP));
      for (ValueType type : registry.valueTypes()) {
        String name = type.redisName().replaceAll("-+$", "").replace('-', '_');
        mix.add(valueOf(name.toUpperCase(Locale.ROOT)));
      }
      return List.copyOf(mix);
    }
  }

  List<String[]> commands() {
    return expand(type.commands);
  }

  /** Read-only commands for {@link #isApplied}. */
  List<String[]> probes() {
    return expand(type.probes);
  }

  private List<String[]> expand(String template) {
    String text = template.replace("@", "{" + tag + "}").replace("#", Long.toString(id));
    return Arrays.stream(text.split(";")).map(command -> command.split(" ")).toList();
  }

  /**
   * Whether the server that answers the probes has this write.
   *
   * @throws Violation if it has only part of a transaction or script
   */
  boolean isApplied(Function<String[], Reply> server) {
    List<Boolean> found = probes().stream().map(server).map(this::isPresent).toList();
    if (found.contains(true) && found.contains(false)) {
      throw new Violation(this + " was applied in part");
    }
    return found.getFirst();
  }

  private boolean isPresent(Reply reply) {
    return switch (reply) {
      case Reply.Int number -> number.value() > 0;
      case Reply.Bulk _ -> true;
      case Reply.Nil _ -> false;
      default -> throw new Violation("The probe for " + this + " returned " + reply);
    };
  }
}
