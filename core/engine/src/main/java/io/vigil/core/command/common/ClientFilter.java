package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteString;
import io.vigil.core.session.ClientLine;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Which connections CLIENT LIST and CLIENT KILL mean.
 *
 * <p>A filter is a row of words with a value each, {@code TYPE normal NOT-USER default}, and means
 * the connections for which all of them hold. {@code NOT-} turns a word round. Of a word said twice
 * the last counts, but {@code ID} takes any number of values.
 */
final class ClientFilter {
  private static final String NEGATION = "NOT-";

  /** Makes a condition of the value at an index. */
  @FunctionalInterface
  private interface Word {
    Predicate<Session> condition(Invocation in, int at);
  }

  /** What a word in upper case means, or null. */
  private static Word word(String name) {
    return switch (name) {
      case "TYPE" -> ClientFilter::type;
      case "USER" -> ClientFilter::user;
      case "ADDR" -> text(each -> Sessions.shownAddress(each.connection()));
      case "LADDR" -> text(each -> each.connection().localAddress());
      case "IP" -> text(each -> Address.hostOf(Sessions.shownAddress(each.connection())));
      case "NAME" -> label(Session::name);
      case "LIB-NAME" -> label(Session::libraryName);
      case "LIB-VER" -> label(Session::libraryVersion);
      case "FLAGS" -> ClientFilter::flags;
      case "CAPA" -> ClientFilter::capabilities;
      case "DB" -> ClientFilter::database;
      case "MAXAGE" -> seconds("maxage", Session::createdMs);
      case "IDLE" -> seconds("idle", Session::lastInteractionMs);
      default -> null;
    };
  }

  /** The words that Redis 7.0 does not have, as COMMAND DOCS shows them. */
  static final ArgumentSpec NEWER_WORDS =
      oneOf(
              "newer-filter",
              arg("maxage", INTEGER).token("MAXAGE"),
              arg("idle", INTEGER).token("IDLE"),
              arg("name", STRING).token("NAME"),
              arg("flags", STRING).token("FLAGS"),
              arg("lib-name", STRING).token("LIB-NAME"),
              arg("lib-ver", STRING).token("LIB-VER"),
              arg("db", INTEGER).token("DB"),
              arg("capa", STRING).token("CAPA"),
              arg("ip", STRING).token("IP"))
          .since("7.2.0")
          .optional()
          .multiple();

  private final Invocation in;
  private final boolean listing;
  private final List<Long> ids = new ArrayList<>();
  private final Map<String, Predicate<Session>> conditions = new HashMap<>();

  private ClientFilter(Invocation in, boolean listing) {
    this.in = in;
    this.listing = listing;
  }

  /** What CLIENT LIST says; everybody when it says nothing. */
  static ClientFilter ofList(Invocation in) {
    ClientFilter filter = new ClientFilter(in, true);
    filter.read();
    return filter;
  }

  /** What CLIENT KILL says; whoever asks is not meant, unless it says SKIPME no. */
  static ClientFilter ofKill(Invocation in) {
    ClientFilter filter = new ClientFilter(in, false);
    filter.skipMe(true);
    filter.read();
    return filter;
  }

  /** The connection from the address in the old form of CLIENT KILL. */
  static ClientFilter ofAddress(Invocation in) {
    ClientFilter filter = new ClientFilter(in, false);
    filter.conditions.put("ADDR", word("ADDR").condition(in, 2));
    return filter;
  }

  /** The connections meant; those named by ID in that order, and as often as they are named. */
  List<Session> select() {
    Sessions sessions = in.services().sessions();
    List<Session> selected = new ArrayList<>();
    sessions.forEach(selected::add);
    selected.removeIf(Session::isRepresented);
    sessions.remote().addTo(selected);
    if (!ids.isEmpty()) {
      Map<Long, Session> byId = new HashMap<>();
      selected.forEach(each -> byId.putIfAbsent(each.id(), each));
      selected.clear();
      ids.stream().map(byId::get).filter(Objects::nonNull).forEach(selected::add);
    }
    selected.removeIf(each -> conditions.values().stream().anyMatch(one -> !one.test(each)));
    return selected;
  }

  private void read() {
    int at = 2;
    while (at < in.count()) {
      String word = in.text(at).toUpperCase(Locale.ROOT);
      if (at + 1 == in.count()) {
        throw CommandError.SYNTAX;
      }
      at++;
      if (word.equals("ID")) {
        at = readIds(at, ids);
      } else if (word.equals(NEGATION + "ID")) {
        Set<Long> others = new HashSet<>();
        at = readIds(at, others);
        conditions.put(word, each -> !others.contains(each.id()));
      } else {
        readCondition(word, at++);
      }
    }
  }

  private void readCondition(String word, int at) {
    boolean negated = word.startsWith(NEGATION);
    Word known = word(negated ? word.substring(NEGATION.length()) : word);
    if (known != null) {
      Predicate<Session> condition = known.condition(in, at);
      conditions.put(word, negated ? condition.negate() : condition);
    } else if (word.equals("SKIPME") && (in.is(at, "YES") || in.is(at, "NO"))) {
      skipMe(in.is(at, "YES"));
    } else {
      throw CommandError.SYNTAX;
    }
  }

  private void skipMe(boolean yes) {
    Session self = in.session();
    conditions.put("SKIPME", each -> !yes || each != self);
  }

  /** Reads the numbers from {@code first} on, at least one; says where they end. */
  private int readIds(int first, Collection<Long> into) {
    int at = first;
    do {
      into.add(idAt(at++));
    } while (at < in.count() && (in.isInteger(at) || listing && !isWord(at)));
    return at;
  }

  private boolean isWord(int at) {
    String word = in.text(at).toUpperCase(Locale.ROOT);
    String plain = word.startsWith(NEGATION) ? word.substring(NEGATION.length()) : word;
    return word(plain) != null || plain.equals("ID") || word.equals("SKIPME");
  }

  private long idAt(int at) {
    return listing
        ? in.integer(at, new CommandError("ERR Invalid client ID"))
        : positive(in, at, "client-id", "should be greater than 0");
  }

  private static long positive(Invocation in, int at, String name, String ifNotInteger) {
    long value = in.integer(at, new CommandError("ERR " + name + " " + ifNotInteger));
    if (value < 1) {
      throw new CommandError("ERR " + name + " should be greater than 0");
    }
    return value;
  }

  // ---- the words

  private static Predicate<Session> type(Invocation in, int at) {
    String name = in.text(at);
    // Valkey's word; directives and what is shown keep to Redis's.
    ClientType type =
        name.equalsIgnoreCase("primary") ? ClientType.PRIMARY : ClientType.named(name);
    if (type == null) {
      throw new CommandError("ERR Unknown client type '" + name + "'");
    }
    return each -> each.type() == type;
  }

  private static Predicate<Session> user(Invocation in, int at) {
    Identity user = in.services().access().user(in.text(at));
    if (user == null) {
      throw new CommandError("ERR No such user '" + in.text(at) + "'");
    }
    return each -> each.identity() == user;
  }

  private static Predicate<Session> flags(Invocation in, int at) {
    String wanted = in.text(at);
    if (!wanted.chars().allMatch(letter -> ClientLine.FLAG_LETTERS.indexOf(letter) >= 0)) {
      throw new CommandError("ERR Unknown flags found in the provided filter: " + wanted);
    }
    return each -> {
      String flags = ClientLine.flags(each);
      return wanted.chars().allMatch(letter -> flags.indexOf(letter) >= 0);
    };
  }

  private static Predicate<Session> capabilities(Invocation in, int at) {
    String wanted = in.text(at);
    if (!wanted.chars().allMatch(letter -> letter == 'r')) {
      throw new CommandError("ERR Unknown capa found in the provided filter: " + wanted);
    }
    return each -> wanted.isEmpty() || each.canBeRedirected();
  }

  private static Predicate<Session> database(Invocation in, int at) {
    long index = in.integer(at, new CommandError("ERR DB is not an integer or out of range"));
    int last = in.services().role().databases() - 1;
    if (index < 0 || index > last) {
      throw new CommandError("ERR DB number should be between 0 and " + last);
    }
    return each -> each.database() == index;
  }

  /** At least so many seconds have passed since {@code sinceMs}. */
  private static Word seconds(String name, ToLongFunction<Session> sinceMs) {
    return (in, at) -> {
      long wanted = positive(in, at, name, "is not an integer or out of range");
      long nowMs = in.services().env().clock().monotonicMs();
      return each -> (nowMs - sinceMs.applyAsLong(each)) / 1000 >= wanted;
    };
  }

  private static Word text(Function<Session, String> property) {
    return (in, at) -> {
      String wanted = in.text(at);
      return each -> wanted.equals(property.apply(each));
    };
  }

  private static Word label(Function<Session, ByteString> property) {
    return text(each -> Objects.toString(property.apply(each), null));
  }
}
