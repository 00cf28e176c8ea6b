package io.vigil.admin.discovery;

import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.client.Replies;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** One Sentinel's view of one group. {@code quorumCheck} is the reply to SENTINEL CKQUORUM. */
public record Watch(
    Member sentinel,
    InfoFields primary,
    List<InfoFields> replicas,
    List<InfoFields> peers,
    String quorumCheck) {
  static Watch read(Member sentinel, Reply primary) {
    // The name is the first field, and need not be UTF-8.
    byte[] name =
        primary.elements().size() > 1 && primary.elements().get(1) instanceof Reply.Bulk bulk
            ? bulk.bytes()
            : new byte[0];
    Reply verdict = call(sentinel, "CKQUORUM", name);
    String text = String.valueOf(verdict.utf8());
    if (!text.startsWith("NOQUORUM") && !text.startsWith("NOGOODSLAVE")) {
      sentinel.noteError("SENTINEL CKQUORUM", verdict);
    }
    return new Watch(
        sentinel,
        Replies.fields(primary),
        list(sentinel, "REPLICAS", name),
        list(sentinel, "SENTINELS", name),
        text);
  }

  private static Reply call(Member sentinel, String subcommand, byte[] name) {
    List<byte[]> words = new ArrayList<>(RedisConnection.words("SENTINEL", subcommand));
    words.add(name);
    return sentinel.call(words);
  }

  private static List<InfoFields> list(Member sentinel, String subcommand, byte[] name) {
    return sentinel
        .noteError("SENTINEL " + subcommand, call(sentinel, subcommand, name))
        .elements()
        .stream()
        .map(Replies::fields)
        .toList();
  }

  public static boolean isDown(InfoFields instance) {
    return instance.text("flags").contains("s_down");
  }

  public String name() {
    return primary.text("name");
  }

  public List<InfoFields> dataNodes() {
    return Stream.concat(Stream.of(primary), replicas.stream()).toList();
  }

  public boolean cannotSave() {
    return quorumCheck.contains("This Sentinel cannot save");
  }
}
