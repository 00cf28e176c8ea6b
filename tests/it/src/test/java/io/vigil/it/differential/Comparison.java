package io.vigil.it.differential;

import io.vigil.core.resp.Reply;
import io.vigil.it.differential.RawClient.Answer;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Puts the same calls to two servers and says where they first differ: in an answer, or in the data
 * afterwards.
 */
final class Comparison implements Closeable {
  /** How far apart both servers may hear a call, generously. */
  private static final long NEAR_MS = 5_000;

  /** The databases that calls select. */
  private static final int DATABASES = 3;

  private final RawClient ours;
  private final RawClient stock;

  /**
   * One call, and how exactly its answers have to agree.
   *
   * @param client who makes it, where there are several
   */
  record Call(int client, List<String> words, Exactness exactness) {
    Call(List<String> words, Exactness exactness) {
      this(0, words, exactness);
    }
  }

  /** What of two answers must be equal; errors must be to the byte but where both may be any. */
  enum Exactness {
    BYTES,
    /** Bytes; but Redis keeps calling a hash {@code listpackex} once it has no field TTL. */
    ENCODING,
    /** Bytes, except the read count and lag of consumer groups, which Redis 7.0 gets wrong. */
    WITHOUT_LAG,
    /** The same elements in any order. */
    ELEMENTS,
    /** As above; integers are moments or ages of milliseconds. */
    TIMES,
    /** That both are errors or both are not; errors still to the byte. */
    SUCCESS,
    /** Bytes; but an error may be another one, since we know newer forms of the command. */
    BYTES_OR_ERRORS
  }

  /** Two answers that should have been equal. */
  record Difference(Call call, String ours, String stock) {
    @Override
    public String toString() {
      return quoted(call.words) + "\n  ours:  " + escaped(ours) + "\n  stock: " + escaped(stock);
    }
  }

  Comparison(int oursPort, int stockPort) throws IOException {
    ours = new RawClient(oursPort);
    stock = new RawClient(stockPort);
  }

  /** Runs a script on empty data; null when all agrees. */
  Difference run(List<Call> script, int protocol) {
    for (String first : List.of("RESET", "FLUSHALL", "HELLO " + protocol)) {
      List<String> words = List.of(first.split(" "));
      ours.call(words);
      stock.call(words);
    }
    for (Call call : script) {
      Difference difference = compare(call);
      if (difference != null) {
        return difference;
      }
    }
    return compareData();
  }

  private Difference compare(Call call) {
    ours.send(call.words);
    stock.send(call.words);
    Answer our = ours.receive(call.words);
    Answer their = stock.receive(call.words);
    boolean equal = our.bytes().equals(their.bytes()) || agree(call.exactness, our, their);
    return equal ? null : new Difference(call, our.bytes(), their.bytes());
  }

  private static boolean agree(Exactness exactness, Answer our, Answer their) {
    boolean ourFailure = our.reply() instanceof Reply.Failure;
    boolean theirFailure = their.reply() instanceof Reply.Failure;
    if (ourFailure || theirFailure) {
      return exactness == Exactness.BYTES_OR_ERRORS && ourFailure && theirFailure;
    }
    return switch (exactness) {
      case BYTES, BYTES_OR_ERRORS -> false;
      case ELEMENTS -> leaves(our.reply()).equals(leaves(their.reply()));
      case TIMES -> areNear(flat(our.reply()).toList(), flat(their.reply()).toList());
      case SUCCESS -> true;
      case WITHOUT_LAG -> withoutLag(our).equals(withoutLag(their));
      case ENCODING ->
          our.bytes().equals(their.bytes().replace("$10\r\nlistpackex", "$8\r\nlistpack"));
    };
  }

  private static boolean areNear(List<Reply> our, List<Reply> their) {
    return our.size() == their.size()
        && IntStream.range(0, our.size()).allMatch(i -> areNear(our.get(i), their.get(i)));
  }

  private static boolean areNear(Reply our, Reply their) {
    return our.toString().equals(their.toString())
        || our instanceof Reply.Int(long first)
            && their instanceof Reply.Int(long second)
            && first >= 0
            && second >= 0
            && Math.abs(first - second) <= NEAR_MS;
  }

  private static String withoutLag(Answer answer) {
    return answer.bytes().replaceAll("\n(entries-read|lag)\r\n[^\r]*", "$1");
  }

  private static List<String> leaves(Reply reply) {
    return flat(reply).map(Reply::toString).sorted().toList();
  }

  private static Stream<Reply> flat(Reply reply) {
    return switch (reply) {
      case Reply.Array array -> array.elements().stream().flatMap(Comparison::flat);
      case Reply.SetReply set -> set.elements().stream().flatMap(Comparison::flat);
      case Reply.MapReply map ->
          Stream.concat(map.keys().stream(), map.values().stream()).flatMap(Comparison::flat);
      case Reply.Simple(String line) when line.startsWith("    ") ->
          Stream.of(); // A HELP description.
      default -> Stream.of(reply);
    };
  }

  /** Digest of all, then what the digest leaves out, key by key. */
  private Difference compareData() {
    ours.call(List.of("RESET"));
    stock.call(List.of("RESET"));
    removeExpired(ours);
    removeExpired(stock);
    Difference difference = compareExactly("DEBUG", "DIGEST");
    for (int database = 0; database < DATABASES && difference == null; database++) {
      difference = compareExactly("SELECT", Integer.toString(database));
      Reply keys = stock.call(List.of("KEYS", "*")).reply();
      for (Reply key : ((Reply.Array) keys).elements()) {
        difference = difference != null ? difference : compareTime(key.asText());
        difference = difference != null ? difference : compareEncoding(key.asText());
      }
      difference = difference != null ? difference : compareExactly("DBSIZE");
    }
    return difference;
  }

  /** Compares data and consumer groups where the first server is a replica of the second. */
  Difference compareReplica() {
    removeExpired(stock);
    stock.call(List.of("WAIT", "1", "0"));
    Difference difference = compareExactly("DEBUG", "DIGEST");
    for (String key : List.of("stream:0", "stream:1", "stream:2")) {
      difference = difference != null ? difference : compareExactly("XINFO", "GROUPS", key);
      difference = difference != null ? difference : compareExactly("XPENDING", key, "g");
    }
    return difference;
  }

  /** The digest counts them until somebody meets them, which RANDOMKEY does by chance. */
  private static void removeExpired(RawClient server) {
    for (int database = 0; database < DATABASES; database++) {
      server.call(List.of("SELECT", Integer.toString(database)));
      server.call(List.of("SCAN", "0", "COUNT", "10000"));
    }
    server.call(List.of("SELECT", "0"));
  }

  private Difference compareEncoding(String key) {
    return compare(new Call(List.of("OBJECT", "ENCODING", key), Exactness.ENCODING));
  }

  private Difference compareTime(String key) {
    return compare(new Call(List.of("PEXPIRETIME", key), Exactness.TIMES));
  }

  private Difference compareExactly(String... words) {
    return compare(new Call(List.of(words), Exactness.BYTES));
  }

  static String quoted(List<String> words) {
    StringBuilder text = new StringBuilder();
    for (String word : words) {
      boolean plain = !word.isEmpty() && word.chars().allMatch(c -> c > ' ' && c < 127 && c != '"');
      text.append(text.isEmpty() ? "" : " ").append(plain ? word : '"' + escaped(word) + '"');
    }
    return text.toString();
  }

  private static String escaped(String bytes) {
    StringBuilder text = new StringBuilder();
    for (char c : bytes.toCharArray()) {
      switch (c) {
        case '\r' -> text.append("\\r");
        case '\n' -> text.append("\\n");
        case '"', '\\' -> text.append('\\').append(c);
        default -> text.append(c >= ' ' && c < 127 ? "" + c : String.format("\\x%02x", (int) c));
      }
    }
    return text.toString();
  }

  @Override
  public void close() throws IOException {
    ours.close();
    stock.close();
  }
}
