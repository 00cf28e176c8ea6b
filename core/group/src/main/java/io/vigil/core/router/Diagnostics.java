package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sequences;
import io.vigil.core.command.common.LogCommands;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.ReplyScanner;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * SLOWLOG, COMMANDLOG or HOTKEYS on all shards. They are needed most in an outage, so a shard
 * without a primary is left out instead of failing the command, and a GET names it.
 */
final class Diagnostics extends Fanout {
  private static final String OMITTED = "vigil-omitted-shards";

  /** In the order of the shards' slots, which is the same on every node. Null until answered. */
  private final Map<Backend, byte[]> replies = new LinkedHashMap<>();

  private long count = LogCommands.USUAL_COUNT;

  private record Element(byte[] reply, int start, int end) {
    /** Of a log entry, in which the time follows the id. */
    long seconds() {
      return Replies.number(reply, Replies.nextLine(reply, Replies.nextLine(reply, start)));
    }
  }

  Diagnostics(RoutedClient client, Request request) {
    super(client, request);
    Router router = client.router;
    router.backends.stream()
        .filter(Backend::isNeeded)
        .filter(each -> (router.isNode && each.isHome()) || each.relay.welcome() != null)
        .sorted(Comparator.comparingInt(each -> each.slots.nextSetBit(0)))
        .forEach(each -> replies.put(each, null));
    if (replies.isEmpty()) {
      replies.put(router.homeBackend, null);
    }
  }

  @Override
  boolean sendParts(Arguments words) {
    if (words.count() > 2) {
      count = Numbers.parseLong(words.array(2), words.offset(2), words.length(2), count);
    }
    replies.keySet().removeIf(each -> each.hasLeft);
    for (Backend backend : replies.keySet()) {
      if (replies.get(backend) == null) {
        client.lanes.to(backend).send(pieceFor(backend), words);
      }
    }
    return !replies.isEmpty();
  }

  private Piece pieceFor(Backend backend) {
    return new Piece() {
      @Override
      void take(byte[] reply) {
        replies.put(backend, keep(reply));
      }

      @Override
      boolean failsWith(byte[] error) {
        return !Replies.isRelayError(error);
      }
    };
  }

  @Override
  void merge(ByteQueue out) {
    if (writeError(out, false)) {
      return;
    }
    List<byte[]> all = new ArrayList<>(replies.values());
    all.removeIf(each -> succeeded && Replies.isError(each));
    List<byte[]> results =
        all.stream().filter(each -> "*:+".indexOf(each[0]) >= 0).toList(); // Neither nil nor error.
    byte[] first = (results.isEmpty() ? all : results).get(0);
    if (first[0] == ':') {
      write(out, ":" + results.stream().mapToLong(each -> Replies.number(each, 0)).sum() + "\r\n");
    } else if (first[0] == '*' && request.command.spec().name().equals("get")) {
      if (request.is("hotkeys|get")) {
        writeReports(out, elementsOf(results), omittedShards());
      } else {
        writeEntries(out, newest(elementsOf(results)), omittedShards());
      }
    } else {
      out.append(first, 0, first.length);
    }
  }

  private String omittedShards() {
    return client.router.backends.stream()
        .filter(each -> each.isNeeded() && !hasPrimarysReply(each))
        .map(each -> each.shard.name())
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private boolean hasPrimarysReply(Backend backend) {
    byte[] reply = replies.get(backend);
    return reply != null
        && !Replies.isError(reply)
        && (!backend.isHome() || client.router.home.serves() || backend.relay.welcome() != null);
  }

  private static void writeReports(ByteQueue out, List<Element> reports, String omitted) {
    write(out, "*" + reports.size() + "\r\n");
    for (Element report : reports) {
      char type = (char) report.reply[report.start];
      int added = omitted.isEmpty() ? 0 : type == '%' ? 1 : 2;
      write(out, type + Long.toString(Replies.number(report.reply, report.start) + added) + "\r\n");
      int fields = Replies.nextLine(report.reply, report.start);
      out.append(report.reply, fields, report.end - fields);
      write(out, omitted.isEmpty() ? "" : bulk(OMITTED) + bulk(omitted));
    }
  }

  /** The notice has the form of the oldest possible entry, and never displaces the newest. */
  private void writeEntries(ByteQueue out, List<Element> entries, String omitted) {
    boolean isFull = entries.size() == count;
    boolean hasNotice = !omitted.isEmpty() && (!isFull || count > 1);
    int shown = entries.size() - (hasNotice && isFull ? 1 : 0);
    write(out, "*" + (shown + (hasNotice ? 1 : 0)) + "\r\n");
    entries
        .subList(0, shown)
        .forEach(each -> out.append(each.reply, each.start, each.end - each.start));
    if (hasNotice) {
      write(out, "*6\r\n:0\r\n:0\r\n:0\r\n*2\r\n" + bulk(OMITTED) + bulk(omitted));
      write(out, bulk("0.0.0.0:0") + bulk("")); // Libraries parse the client's address.
    }
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  private List<Element> newest(List<Element> entries) {
    return entries.stream()
        .sorted(Comparator.comparingLong(Element::seconds).reversed())
        .limit(count < 0 ? Long.MAX_VALUE : count)
        .toList();
  }

  private static List<Element> elementsOf(List<byte[]> arrays) {
    List<Element> elements = new ArrayList<>();
    ReplyScanner scanner = new ReplyScanner();
    for (byte[] array : arrays) {
      for (int at = Replies.nextLine(array, 0);
          at < array.length;
          at = Sequences.last(elements).end) {
        elements.add(new Element(array, at, scanner.scan(array, at, array.length)));
      }
    }
    return elements;
  }
}
