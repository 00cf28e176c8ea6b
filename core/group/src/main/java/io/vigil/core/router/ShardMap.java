package io.vigil.core.router;

import io.vigil.core.base.Address;
import io.vigil.core.base.Numbers;
import java.util.ArrayList;
import java.util.List;

/**
 * The shards of a deployment, the first group first. Only that group changes it. It has no slots:
 * each shard's ledger has its own.
 *
 * @param database the one that is spread
 * @param spread false while the first group is alone and serves every command as a plain group
 */
public record ShardMap(long version, int database, boolean spread, List<Shard> shards) {
  public static final int MAX_SHARDS = 16;
  private static final int HEAD_FIELDS = 3;

  public Shard first() {
    return shards.get(0);
  }

  /** Null if there is no such shard. */
  public Shard find(String id) {
    return shards.stream().filter(each -> each.id().equals(id)).findFirst().orElse(null);
  }

  /** The next version, with these shards. */
  public ShardMap with(List<Shard> next) {
    return new ShardMap(version + 1, database, spread || next.size() > 1, List.copyOf(next));
  }

  public String encode() {
    StringBuilder text = new StringBuilder(version + ";" + database + (spread ? ";1" : ";0"));
    for (Shard shard : shards) {
      text.append(';').append(shard.id()).append(shard.leaving() ? "/1/" : "/0/");
      text.append(shard.name().replace(' ', ',')).append(shard.located() ? "" : "/?");
    }
    return text.toString();
  }

  /** Null for null or malformed text. */
  public static ShardMap parse(String text) {
    String[] fields = text == null ? new String[0] : text.split(";", -1);
    if (fields.length <= HEAD_FIELDS || fields.length > HEAD_FIELDS + MAX_SHARDS) {
      return null;
    }
    List<Shard> shards = new ArrayList<>();
    for (int i = HEAD_FIELDS; i < fields.length; i++) {
      String[] parts = fields[i].split("/", -1);
      List<Address> nodes = parts.length < 3 ? null : addresses(parts[2]);
      if (nodes == null) {
        return null;
      }
      shards.add(new Shard(parts[0], nodes, parts[1].equals("1"), parts.length == 3));
    }
    long version = Numbers.parseLong(fields[0]).orElse(-1);
    long database = Numbers.parseLong(fields[1]).orElse(-1);
    return version < 0 || database < 0 || database > Integer.MAX_VALUE
        ? null
        : new ShardMap(version, (int) database, fields[2].equals("1"), List.copyOf(shards));
  }

  /** Reads addresses between commas; null if one is malformed. */
  public static List<Address> addresses(String text) {
    List<Address> nodes = new ArrayList<>();
    for (String word : text.split(",", -1)) {
      nodes.add(word.matches("[^;/ ]+") ? Address.parse(word) : null);
    }
    return nodes.contains(null) ? null : List.copyOf(nodes);
  }
}
