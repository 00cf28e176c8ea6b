package io.vigil.core.shared;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.User;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Entropy;
import io.vigil.core.link.NodeKey;
import io.vigil.core.link.NodeProof;
import io.vigil.core.role.Replication;
import io.vigil.core.role.Voters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The key pairs of a group's node, and the public keys that it trusts. The primary publishes one
 * key for each voter, so a key ends with its node's vote, or when the node replaces it after a
 * password change. {@link NodeFile} keeps a copy, which works while the data are missing.
 */
final class VoterKeys {
  private static final String OWN = "own-keys";
  private static final String TRUSTED = "trusted-keys";
  private static final String STAGE = "stage";
  private static final String KEYED = "KEYED";
  private static final String PASSWORDS = "passwords";

  /** A node that has missed more password changes than this needs the current password. */
  private static final int MOST_OWN = 8;

  private static final int MOST_UNPUBLISHED = 32;

  /** {@code voterId} is empty for a key that is trusted before it is published. */
  record Holder(String user, String voterId) {}

  private final NodeFile file;
  private final Entries entries;
  private final AccessControl access;
  private final Replication node;
  private final Voters voters;
  private final Entropy entropy;
  private final List<NodeKey> own;
  private final Map<String, Holder> trusted = new TreeMap<>();

  /** On the primary: the entry that each replica has offered, by voter id. */
  private final Map<String, String> offered = new LinkedHashMap<>();

  private boolean keyed;

  /** The next own key, which the group must not learn before the file has it; or null. */
  private NodeKey unsaved;

  VoterKeys(
      NodeFile file, Entries entries, AccessControl access, Replication node, Entropy entropy) {
    this.file = file;
    this.entries = entries;
    this.access = access;
    this.node = node;
    this.voters = new Voters(node);
    this.entropy = entropy;
    own = new ArrayList<>(ownIn(file.notes));
    if (own.isEmpty()) {
      own.add(NodeKey.generate(entropy));
    } else {
      keyed = file.notes.get(STAGE).contains(KEYED);
    }
    trusted.putAll(trustedIn(file.notes));
    note();
  }

  /** A node accepts its own key, whatever the password has been changed to. */
  static NodeProof.Secrets ownLoginIn(Map<String, List<String>> notes) {
    List<NodeKey> keys = ownIn(notes);
    if (keys.isEmpty()) {
      return null;
    }
    String current = keys.get(0).publicKey();
    Holder holder = trustedIn(notes).get(current);
    return new NodeProof.Secrets(
        holder == null ? "default" : holder.user, null, keys, new TreeSet<>(List.of(current)));
  }

  private static Map<String, Holder> trustedIn(Map<String, List<String>> notes) {
    Map<String, Holder> holders = new TreeMap<>();
    for (String word : notes.getOrDefault(TRUSTED, List.of())) {
      String[] fields = word.split(":", 3);
      holders.put(fields[0], new Holder(fields[2], fields[1]));
    }
    return holders;
  }

  private static List<NodeKey> ownIn(Map<String, List<String>> notes) {
    return notes.getOrDefault(OWN, List.of()).stream()
        .map(word -> word.split(":", 2))
        .map(fields -> new NodeKey(fields[0], fields[1]))
        .toList();
  }

  private void note() {
    Stream<NodeKey> keys = Stream.concat(Stream.ofNullable(unsaved), own.stream()).limit(MOST_OWN);
    file.notes.put(OWN, keys.map(key -> key.privateKey() + ":" + key.publicKey()).toList());
    file.notes.put(STAGE, List.of(keyed ? KEYED : "NEW"));
    List<String> words = new ArrayList<>();
    trusted.forEach((key, holder) -> words.add(key + ":" + holder.voterId + ":" + holder.user));
    file.notes.put(TRUSTED, words);
  }

  /** Newest first. */
  List<NodeKey> own() {
    return List.copyOf(own);
  }

  String current() {
    return own.get(0).publicKey();
  }

  /** Includes this node's own, since it dials itself. */
  Set<String> trusted() {
    Set<String> keys = new TreeSet<>(trusted.keySet());
    keys.add(current());
    return keys;
  }

  /** Null unless the key is another node's, or has been published for this one. */
  Holder holderOf(String key) {
    return trusted.get(key);
  }

  boolean hasKey(String voterId) {
    return !voterId.isEmpty()
        && trusted.values().stream().anyMatch(holder -> holder.voterId.equals(voterId));
  }

  /** True if a member logs in as this user. */
  boolean hasKeyFor(String user) {
    return trusted.values().stream()
        .anyMatch(each -> !each.voterId.isEmpty() && each.user.equals(user));
  }

  /** True once every voter has had a key. This is final. */
  boolean isKeyed() {
    return keyed;
  }

  /** Trusts a node that has logged in, so that a password change may precede the first entries. */
  void met(String key, String user) {
    if (!isKeyed() && trusted.size() < MOST_UNPUBLISHED && !key.equals(current())) {
      trusted.putIfAbsent(key, new Holder(user, ""));
    }
  }

  /** Puts the entries into effect. */
  void refresh() {
    trusted.values().removeIf(holder -> !holder.voterId.isEmpty());
    for (String name : entries.names(Kind.SHARD_KEY)) {
      String[] fields = entries.get(name).split(" ", -1);
      String voterId = Kind.SHARD_KEY.id(name);
      if (fields.length >= 2 && !node.isMember(voterId) && !voters.isRemoved(voterId)) {
        trusted.put(fields[0], new Holder(fields[1], voterId));
      }
    }
    for (String name : entries.names(Kind.VOTER_KEY)) {
      String[] fields = entries.get(name).split(" ", -1);
      String voterId = Kind.VOTER_KEY.id(name);
      if (fields.length >= 2 && !voters.isRemoved(voterId)) {
        trusted.put(fields[0], new Holder(fields[1], voterId));
      }
    }
  }

  /** Call periodically while the entries are in effect; {@code user} is that of the links. */
  void step(User user) {
    refresh();
    boolean published = trusted.containsKey(current());
    if (!isKeyed()
        && published
        && !voters.names().isEmpty()
        && voters.names().keySet().stream().allMatch(this::hasKey)) {
      keyed = true;
      trusted.values().removeIf(holder -> holder.voterId.isEmpty());
    }
    if (published && user != null) {
      List<String> passwords = List.of(file.digest(String.join(" ", user.passwords())));
      List<String> before = file.notes.put(PASSWORDS, passwords);
      if (before != null && !before.equals(passwords)) {
        unsaved = NodeKey.generate(entropy);
      }
    }
  }

  /** Writes the file if anything has changed. */
  void save() {
    note();
    file.saveNotes();
    if (unsaved != null && !file.isSaving()) {
      own.add(0, unsaved);
      own.subList(Math.min(own.size(), MOST_OWN), own.size()).clear();
      unsaved = null;
    }
  }

  /** True while the group knows this node by a key that it has replaced. */
  boolean awaitsPublication() {
    return own.stream().skip(1).anyMatch(key -> trusted.containsKey(key.publicKey()));
  }

  // ---- on the primary

  void offer(String voterId, String key, String user) {
    offered.put(voterId, key + " " + user);
    if (offered.size() > MOST_UNPUBLISHED) {
      offered.remove(offered.keySet().iterator().next());
    }
  }

  /** Offers may be outdated by the time that this node is the primary again. */
  void forgetOffers() {
    offered.clear();
  }

  /** The records that publish the offers of voters, and remove all other keys. */
  List<SharedRecord> changes() {
    Map<String, String> wanted = new TreeMap<>();
    entries.names(Kind.VOTER_KEY).forEach(name -> wanted.put(name, entries.get(name)));
    offered.forEach((voterId, value) -> wanted.put(Kind.VOTER_KEY.entry(voterId), value));
    List<SharedRecord> changes = new ArrayList<>();
    wanted.forEach(
        (name, value) -> {
          boolean kept =
              node.isMember(Kind.VOTER_KEY.id(name))
                  && access.user(value.substring(value.indexOf(' ') + 1)) != null;
          if (kept ? !value.equals(entries.get(name)) : entries.get(name) != null) {
            changes.add(new SharedRecord(name, kept ? value : null));
          }
        });
    offered.keySet().removeIf(node::isMember);
    return changes;
  }

  /** The records that remove the keys of all voters but these. */
  List<SharedRecord> revocations(Set<String> connected) {
    offered.clear();
    return entries.names(Kind.VOTER_KEY).stream()
        .filter(name -> !connected.contains(Kind.VOTER_KEY.id(name)))
        .map(name -> new SharedRecord(name, null))
        .toList();
  }
}
