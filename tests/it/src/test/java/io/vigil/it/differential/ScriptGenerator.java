package io.vigil.it.differential;

import java.util.Random;

/**
 * Scripts at random, about what lies between Lua and the protocol: replies that become values,
 * values that become replies, and the libraries that Redis adds.
 */
final class ScriptGenerator {
  /** Describes values so that two servers can be compared: types, and the order of tables. */
  private static final String DESCRIBE =
      """
      local function show(v, n)
        if type(v) ~= 'table' then
          return type(v) == 'userdata' and 'null' or type(v) .. ':' .. tostring(v)
        end
        if n > 6 then return '...' end
        local out = {}
        for k, e in pairs(v) do out[#out + 1] = show(k, n + 1) .. '=' .. show(e, n + 1) end
        return '{' .. table.concat(out, ',') .. '}'
      end
      """;

  /** What the scripts read; to be sent before. */
  static final String[][] DATA = {
    {"SET", "text", "some text"},
    {"SET", "number", "42"},
    {"SET", "binary", "a\r\n\0\u00ff"},
    {"RPUSH", "list", "a", "b", "3", ""},
    {"SADD", "numbers", "1", "2", "3"},
    {"HSET", "hash", "f", "v", "g", "2.5", "h", ""},
    {"ZADD", "scores", "1", "a", "2.5", "b", "-inf", "c", "1e20", "d"},
    {"XADD", "stream", "1-1", "f", "v"},
  };

  private final Random random;

  ScriptGenerator(long seed) {
    random = new Random(seed);
  }

  /** The next script. */
  String next() {
    String protocol = pick("", "", "redis.setresp(2) ", "redis.setresp(3) ", "redis.setresp(3) ");
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> protocol + "return " + value(4);
      case 3 -> protocol + "return " + call();
      case 4, 5 -> DESCRIBE + protocol + "return show(" + call() + ", 0)";
      case 6 -> protocol + "return {" + call() + ", " + value(2) + ", " + call() + "}";
      case 7 -> protocol + failure();
      case 8 -> DESCRIBE + library();
      default -> DESCRIBE + json();
    };
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  // ---- values

  private String number() {
    return switch (random.nextInt(4)) {
      case 0 -> Integer.toString(random.nextInt(20) - 5);
      case 1 -> Long.toString(random.nextLong() >> random.nextInt(64));
      case 2 ->
          Double.toString((random.nextDouble() - 0.5) * Math.pow(10, random.nextInt(40) - 15));
      default ->
          pick(
              "0",
              "0.5",
              "-0.5",
              "2^31",
              "2^53",
              "2^53+1",
              "2^63",
              "-2^63",
              "1e300",
              "1/0",
              "-1/0",
              "3.0000000000000001",
              "1e-320");
    };
  }

  private String text() {
    return pick(
        "''",
        "'a'",
        "'two words'",
        "'a\\r\\nb'",
        "'\\0'",
        "'x\\0y'",
        "'\\200\\255'",
        "'OK'",
        "'-ERR x'",
        "'+'",
        "'12'",
        "('z'):rep(70)",
        "\"it's\"");
  }

  private String value(int depth) {
    int kind = random.nextInt(depth == 0 ? 5 : 12);
    return switch (kind) {
      case 0 -> pick("nil", "true", "false", "cjson.null", "print", "redis.call");
      case 1, 2 -> number();
      case 3, 4 -> text();
      case 5 -> "{ok=" + value(0) + "}";
      case 6 -> "{err=" + value(0) + "}";
      case 7 ->
          pick(
              "{double=" + number() + "}",
              "{double='1'}",
              "{big_number=" + text() + "}",
              "{big_number=12}",
              "{verbatim_string={string=" + text() + ",format='txt'}}",
              "{verbatim_string={string=" + text() + ",format='markdown'}}",
              "{verbatim_string={string='x'}}",
              "{verbatim_string='x'}");
      case 8 -> "{map={" + fields(depth) + "}}";
      case 9 -> "{set={" + fields(depth) + "}}";
      default -> "{" + elements(depth) + "}";
    };
  }

  private String fields(int depth) {
    StringBuilder out = new StringBuilder();
    for (int n = random.nextInt(5); n > 0; n--) {
      String key = pick("a", "b", "field", "x" + random.nextInt(100));
      out.append(pick(key + "=", "[" + n + "]=", "[" + n + ".5]=", "['" + key + " ']=", ""));
      out.append(random.nextBoolean() ? "true" : value(depth - 1)).append(',');
    }
    return out.toString();
  }

  private String elements(int depth) {
    StringBuilder out = new StringBuilder();
    for (int n = random.nextInt(6); n > 0; n--) {
      out.append(pick("", "", "", "", "", "[" + random.nextInt(8) + "]=", "k=", "ok=", "map="));
      out.append(value(depth - 1)).append(',');
    }
    return out.toString();
  }

  // ---- commands

  private String call() {
    String words =
        pick(
            "'get', 'text'",
            "'get', 'binary'",
            "'get', 'nosuch'",
            "'get', 'list'",
            "'get'",
            "'strlen', 'text'",
            "'incrbyfloat', 'float', 0.1",
            "'lrange', 'list', 0, -1",
            "'lrange', 'nosuch', 0, -1",
            "'lpop', 'nosuch', 2",
            "'smembers', 'numbers'",
            "'smembers', 'nosuch'",
            "'sismember', 'numbers', 1",
            "'hgetall', 'hash'",
            "'hgetall', 'nosuch'",
            "'hmget', 'hash', 'f', 'nosuch'",
            "'zscore', 'scores', 'b'",
            "'zscore', 'scores', 'nosuch'",
            "'zrange', 'scores', 0, -1, 'withscores'",
            "'zmscore', 'scores', 'a', 'c', 'x'",
            "'zrandmember', 'nosuch', 2",
            "'xrange', 'stream', '-', '+'",
            "'xread', 'streams', 'stream', 0",
            "'mget', 'text', 'x'",
            "'type', 'text'",
            "'ping'",
            "'ping', 'x'",
            "'echo', " + text(),
            "'echo', " + number(),
            "'set', 'own', " + value(0),
            "'set', 'own', " + text() + ", 'get'",
            "'nosuch'",
            "'ttl', 'text'",
            "'object', 'encoding', 'text'",
            "{}",
            "'geopos', 'scores', 'a'",
            "'lpos', 'list', 'b'",
            "'config', 'get', 'x'",
            "");
    return "redis.pcall(" + words + ")";
  }

  private String failure() {
    return pick(
        "error({err=" + text() + "})",
        "error(" + number() + ")",
        "error(" + text() + ", " + random.nextInt(3) + ")",
        "return redis.error_reply(" + value(0) + ")",
        "return redis.status_reply(" + value(0) + ")",
        "return {err=redis.error_reply(" + text() + ").err}",
        "return redis.call('get', 'list')",
        "return redis.call('nosuch', " + value(0) + ")",
        "local ok, e = pcall(redis.call, 'get', 'list') return {type(e), e.err, e}",
        "local ok, e = pcall(error, " + value(2) + ") return e",
        "return redis.sha1hex(" + value(0) + ")",
        "return redis.setresp(" + value(0) + ")",
        "return redis.set_repl(" + value(0) + ")",
        "return redis.log(" + value(0) + ")",
        "return redis.acl_check_cmd(" + text() + ")",
        "return tostring(" + number() + ")",
        "return string.format('%s %5.3f %d %q %g', "
            + text()
            + ", "
            + number()
            + ", "
            + random.nextInt()
            + ", "
            + text()
            + ", "
            + number()
            + ")");
  }

  // ---- libraries

  private String guarded(String body) {
    return "local out = {pcall(function() return " + body + " end)} return show(out, 0)";
  }

  private String library() {
    return guarded(
        pick(
            "cmsgpack.pack(" + value(3) + ", " + value(2) + ")",
            "cmsgpack.unpack(cmsgpack.pack(" + value(3) + "))",
            "cmsgpack.unpack_one(cmsgpack.pack(" + value(1) + ", 1), " + random.nextInt(4) + ")",
            "cmsgpack.unpack_limit(cmsgpack.pack(1, 2, 3), " + random.nextInt(4) + ")",
            "struct.pack('>i4<I2hBd', " + number() + ", 2, 3, " + number() + ", " + number() + ")",
            "struct.unpack('>i2<I4', " + text() + " .. 'abcdefg')",
            "bit.tohex(" + number() + ", " + (random.nextInt(20) - 10) + ")",
            "bit.bxor(" + number() + ", " + number() + ")",
            "bit.rshift(" + number() + ", " + random.nextInt(40) + ")"));
  }

  /** The settings of cjson outlive a script, so they are put back. */
  private String json() {
    String set =
        pick(
            "cjson.encode_sparse_array(true)",
            "cjson.encode_sparse_array(false, 1, 2)",
            "cjson.encode_sparse_array(true, 3, 0)",
            "cjson.encode_max_depth(" + (1 + random.nextInt(3)) + ")",
            "cjson.decode_max_depth(" + (1 + random.nextInt(3)) + ")",
            "cjson.encode_number_precision(" + (1 + random.nextInt(14)) + ")",
            "cjson.encode_invalid_numbers(" + pick("true", "false", "'null'") + ")",
            "cjson.decode_invalid_numbers(" + pick("true", "false") + ")",
            "cjson.encode_keep_buffer(" + pick("true", "false") + ")");
    String body =
        pick(
            "cjson.encode(" + value(3) + ")",
            "cjson.decode(cjson.encode(" + value(3) + "))",
            "cjson.decode('[1, [2, [3, [-inf, 0x10, 1e5]]]]')");
    return "pcall(function() "
        + set
        + " end) local out = {pcall(function() return "
        + body
        + " end)} cjson.encode_sparse_array(false, 2, 10) cjson.encode_max_depth(1000)"
        + " cjson.decode_max_depth(1000) cjson.encode_number_precision(14)"
        + " cjson.encode_invalid_numbers(false) cjson.decode_invalid_numbers(true)"
        + " cjson.encode_keep_buffer(true) return show(out, 0)";
  }
}
