package io.vigil.backup.importer;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.Replies;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Names the settings that applications would notice, since an import copies none. */
final class SettingDifferences {
  /** Not those of a server's own operation, such as its files, nor those of its encodings. */
  private static final Pattern VISIBLE =
      Pattern.compile(
          String.join(
              "|",
              """
              notify-keyspace-events maxmemory maxmemory-policy maxmemory-clients lfu-.*
              databases timeout maxclients proto-max-bulk-len client-query-buffer-limit
              client-output-buffer-limit busy-reply-threshold tracking-table-max-keys
              acl-pubsub-default stream-node-max-.* stream-idmp-.* locale-collate
              bf-.* cf-.* ts-(compaction|retention|duplicate)-policy ts-ignore-.*
              search-(default-dialect|default-scorer|max-.*-results|timeout|on-timeout|min-prefix)
              search-max-prefix-expansions
              """
                  .split("\\s+", 0)));

  /** Of the event classes, those that A stands for on every server. */
  private static final String ALL_EVENTS = "g$lshzxet";

  private SettingDifferences() {}

  static void report(Side source, List<Address> primaries, Side target, Report report)
      throws IOException {
    Map<String, String> ours = read(target, target.primaries().getFirst().address(), report);
    for (Address primary : primaries) {
      between(read(source, primary, report), ours).forEach(report::sayOnce);
    }
  }

  private static Map<String, String> read(Side side, Address node, Report report)
      throws IOException {
    Reply reply = side.call(node, "CONFIG", "GET", "*");
    if (reply instanceof Reply.Failure) {
      report.sayOnce(
          "Warning: "
              + side.describe(node)
              + " refuses CONFIG GET. Compare the settings yourself.");
      return Map.of();
    }
    return Replies.fields(reply).all();
  }

  /** A line for each setting that both servers have. */
  static List<String> between(Map<String, String> source, Map<String, String> target) {
    Map<String, String> theirs = new TreeMap<>(source);
    if (source.containsKey("lua-time-limit")) { // Its only name before Redis 7.0.
      theirs.put("busy-reply-threshold", source.get("lua-time-limit"));
    }
    List<String> lines = new ArrayList<>();
    theirs.forEach(
        (name, value) -> {
          String own = target.get(name);
          if (own != null
              && VISIBLE.matcher(name).matches()
              && !meaning(name, value).equals(meaning(name, own))) {
            lines.add(
                "Warning: %s is \"%s\" on the source, but \"%s\" on the target."
                    .formatted(name, value, own));
          }
        });
    return lines;
  }

  /** The value without what servers spell differently, or what does not concern applications. */
  private static String meaning(String name, String value) {
    return switch (name) {
      case "notify-keyspace-events" ->
          value.replace("A", ALL_EVENTS).chars().distinct().sorted().boxed().toList().toString();
      case "client-output-buffer-limit" -> value.replaceAll("(slave|replica)( \\d+){3}", "");
      default -> value.matches("\\d+\\.\\d*") ? value.replaceAll("\\.?0*$", "") : value;
    };
  }
}
