package io.vigil.core.type.json;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.keyspace.Database;
import java.util.Arrays;
import java.util.List;

/**
 * One command's access to a document. An edit rewrites the leaf or the record that holds the value,
 * and invalidates all {@link Value}s of the document: pass them through {@link #refresh}.
 *
 * <p>New values are packed on the heap. The caller has checked the limits.
 */
final class Document {
  private static final byte[] NOTHING = {};

  private final JsonValues values;
  private final Arguments arguments;
  private final int key;
  private long record;
  private JsonTree tree;
  private boolean changed;

  /** Where the last narrow array had an element that justifies its precision. */
  private int shortenedAt;

  /**
   * {@code record} is that of the key at argument {@code key}, or 0 before {@link #replaceRoot}.
   */
  Document(JsonValues values, Arguments arguments, int key, long record) {
    this.values = values;
    this.arguments = arguments;
    this.key = key;
    this.record = record;
    this.tree = record == 0 ? null : values.tree(record);
  }

  boolean exists() {
    return record != 0;
  }

  Value root() {
    return tree == null ? values.root(record) : tree.root();
  }

  /** The memory that it takes, without its key. */
  long bytes() {
    return tree == null ? root().packedBytes() : tree.blockBytes() + tree.fixedObjectBytes();
  }

  /** The value that is now at the same positions, or null if there is none. */
  Value refresh(Value value) {
    if (!changed) {
      return value;
    }
    if (value.parent == null) {
      return root();
    }
    Value parent = refresh(value.parent);
    return parent == null || !parent.kind().isContainer() ? null : parent.entry(value.position);
  }

  // ---- Values

  void replaceRoot(Value root) {
    record =
        values.put(
            arguments.array(key),
            arguments.offset(key),
            arguments.length(key),
            root,
            Database.KEEP_DEADLINE);
    tree = values.tree(record);
    changed = true;
  }

  void delete() {
    values.delete(record);
    record = 0;
  }

  void replace(Value target, Value value) {
    if (target.parent == null) {
      replaceRoot(value);
      return;
    }
    boolean narrow = isNarrow(target.parent);
    if (value.packedBytes() <= JsonTree.INLINE_BYTES) {
      Value place = makeRoomAt(target, value.packedBytes());
      release(place.array, place.at, place.end());
      overwrite(place, value.array, value.at, value.packedBytes());
    } else {
      requireTree();
      Value place = makeRoomAt(refresh(target), Packed.WIDE_HEADER_BYTES);
      release(place.array, place.at, place.end());
      Packer reference = Packer.small();
      tree.store(value.array, value.at, reference);
      overwrite(place, reference.array, 0, reference.size);
    }
    if (narrow) {
      reviewPrecision(refresh(target.parent), List.of(value));
    }
  }

  void appendText(Value string, byte[] text) {
    Value target = string;
    if (!target.hasBranch()) {
      if (target.packedBytes() + (long) text.length < JsonTree.INLINE_BYTES) {
        Packer joined = Packer.small();
        int header = joined.open(Packed.STRING);
        joined.put(target.text());
        joined.put(text);
        replace(target, joined.close(header).value());
        return;
      }
      target = toBranch(target);
    }
    tree.writable(target.branch()).append(text, 0, text.length);
    changed = true;
  }

  // ---- Arrays

  void insert(Value array, int position, List<Value> elements) {
    boolean narrow = isNarrow(array);
    Packer run = Packer.small();
    int at = position;
    int entries = 0;
    for (int i = 0; i < elements.size(); i++) {
      store(elements.get(i), run);
      entries++;
      if (run.size >= Branch.LEAF_BYTES || i == elements.size() - 1) {
        insertRun(refresh(array), at, run, entries);
        at += entries;
        entries = 0;
        run.size = 0;
      }
    }
    if (narrow) {
      reviewPrecision(refresh(array), elements);
    }
  }

  /** Removes the elements {@code [from, to)}. */
  void removeRange(Value array, int from, int to) {
    boolean narrow = isNarrow(array);
    int left = to - from;
    while (left > 0) {
      left -= removeSome(refresh(array), from, left);
    }
    if (narrow) {
      shortenedAt -= Arithmetic.clamp(shortenedAt - from, 0, to - from);
      reviewPrecision(refresh(array), List.of());
    }
  }

  /** Removes whole leaves, or elements of one run. Returns how many elements that were. */
  private int removeSome(Value array, int from, int most) {
    Value first = array.entry(from);
    int count = most;
    if (array.hasBranch()) {
      Branch branch = array.branch();
      int end = first.run;
      while (from == branch.firstPosition(first.run)
          && end < branch.leafCount()
          && branch.firstPosition(end + 1) <= from + most) {
        release(branch.array(end), branch.start(end), branch.end(end));
        end++;
      }
      if (end > first.run) {
        count = branch.firstPosition(end) - from;
        tree.writable(branch).removeLeaves(first.run, end);
        changed = true;
        return count;
      }
      count = Math.min(most, branch.firstPosition(first.run + 1) - from);
    }
    int end = Packed.skip(first.array, first.at, count);
    release(first.array, first.at, end);
    splice(array, first.run, first.at, end - first.at, NOTHING, 0, 0, -count);
    return count;
  }

  static boolean isNarrow(Value container) {
    return container.kind() == Kind.ARRAY && container.precision() != Precision.F64;
  }

  /** Drops a narrow precision that no longer applies; see {@link Precision}. */
  private void reviewPrecision(Value array, List<Value> added) {
    Precision precision = array.precision();
    if (added.stream()
        .allMatch(value -> value.kind() == Kind.NUMBER && precision.holds(value.real()))) {
      int found = precision.findShortened(array, shortenedAt);
      if (found >= 0) {
        shortenedAt = found;
        return;
      }
    }
    if (array.hasBranch()) {
      tree.writable(array.branch()).tag = Packed.ARRAY;
    } else {
      byte[] copy = Arrays.copyOfRange(array.array, array.at, array.end());
      copy[0] = Packed.ARRAY;
      if (array.parent == null) {
        replaceRoot(Value.root(null, copy, 0));
      } else {
        overwrite(array, copy, 0, copy.length);
      }
    }
  }

  // ---- Objects

  /** Adds a member that the object does not have. */
  void addMember(Value object, byte[] name, Value value) {
    Packer entry = Packer.small();
    store(Packer.small().string(name, 0, name.length).value(), entry);
    store(value, entry);
    Value target = refresh(object);
    int position = target.length();
    target = insertRun(target, position, entry, 1);
    if (target.hasBranch()) {
      // A branch that was created for this entry has indexed only the earlier ones.
      MemberIndex index = target.branch().index;
      if (index != null) {
        index.add(index.hash(name), position);
      }
      reviewIndex(target.branch());
    }
  }

  /** Removes a member. As in RedisJSON, the last member takes its place. */
  void removeMember(Value member) {
    Value object = member.parent;
    Branch branch = object.hasBranch() ? object.branch() : null;
    Value last = object.entry(object.length() - 1);
    boolean moves = last.position != member.position;
    if (branch != null && branch.index != null) {
      branch.index.remove(member);
      if (moves) {
        branch.index.move(last, member.position);
      }
    }
    byte[] moved = moves ? Arrays.copyOfRange(last.array, last.entryAt, last.end()) : NOTHING;
    Value gap = member;
    if (moves) {
      splice(object, last.run, last.entryAt, moved.length, NOTHING, 0, 0, -1);
      gap = refresh(member);
    }
    int bytes = gap.end() - gap.entryAt;
    release(gap.array, gap.entryAt, gap.end());
    splice(gap.parent, gap.run, gap.entryAt, bytes, moved, 0, moved.length, moves ? 0 : -1);
    if (branch != null) {
      reviewIndex(branch);
    }
  }

  private void reviewIndex(Branch object) {
    if (object.index == null || object.index.needsRebuild(object.length())) {
      tree.reindex(object, object.length() / 8);
    }
  }

  // ---- Bytes

  private void store(Value value, Packer out) {
    if (value.packedBytes() <= JsonTree.INLINE_BYTES) {
      out.put(value.array, value.at, value.packedBytes());
    } else {
      requireTree();
      tree.store(value.array, value.at, out);
    }
  }

  private void release(byte[] array, int from, int to) {
    if (tree != null) {
      tree.releaseAll(array, from, to);
    }
  }

  private void requireTree() {
    if (tree == null) {
      record = values.promote(record);
      tree = values.tree(record);
      changed = true;
    }
  }

  /** The outermost packed value that contains one: the root, or an entry of a leaf. */
  private static Value outermost(Value value) {
    Value top = value;
    while (top.parent != null && !top.parent.hasBranch()) {
      top = top.parent;
    }
    return top;
  }

  /** Creates branches until a container can grow by {@code bytes}. Returns it, refreshed. */
  private Value makeRoom(Value container, int bytes) {
    Value current = container;
    while (bytes > 0 && !current.hasBranch()) {
      Value top = outermost(current);
      int limit = tree == null ? JsonValues.RECORD_BYTES : JsonTree.INLINE_BYTES;
      if (top.packedBytes() + bytes <= limit) {
        break;
      }
      promote(top);
      current = refresh(current);
    }
    return current;
  }

  /** As {@link #makeRoom}, for a value that is about to have {@code bytes}. */
  private Value makeRoomAt(Value target, int bytes) {
    Value current = target;
    // A promotion may turn the value itself into a reference, which changes the difference.
    while (makeRoom(current.parent, bytes - current.packedBytes()) != current.parent) {
      current = refresh(current);
    }
    return current;
  }

  private Value toBranch(Value value) {
    Value current = value;
    while (!current.hasBranch()) {
      promote(outermost(current));
      current = refresh(current);
    }
    return current;
  }

  /** Gives the root or an entry of a leaf a branch. */
  private void promote(Value top) {
    if (top.parent == null) {
      requireTree();
    } else {
      Packer reference = Packer.small().reference(tree.build(top.array, top.at, false));
      overwrite(top, reference.array, 0, reference.size);
    }
  }

  /** Returns the container, of which only {@link Value#branch} is still valid. */
  private Value insertRun(Value container, int position, Buffer run, int entries) {
    Value target = makeRoom(container, run.size);
    Value successor = target.entry(position);
    if (successor != null) {
      splice(target, successor.run, successor.entryAt, 0, run.array, 0, run.size, entries);
    } else if (target.runs() > 0) {
      int last = target.runs() - 1;
      splice(target, last, target.runEnd(last), 0, run.array, 0, run.size, entries);
    } else {
      tree.writable(target.branch()).addLeaf(0, run.array, 0, run.size, entries);
      target.branch().balance(0);
      changed = true;
    }
    return target;
  }

  private void overwrite(Value target, byte[] source, int offset, int length) {
    splice(target.parent, target.run, target.at, target.packedBytes(), source, offset, length, 0);
  }

  /** Replaces {@code oldBytes} at {@code at} in a container's run. They add {@code entries}. */
  private void splice(
      Value container,
      int run,
      int at,
      int oldBytes,
      byte[] source,
      int offset,
      int length,
      int entries) {
    Value top = container.hasBranch() ? null : outermost(container);
    Value holder = top == null ? container : top.parent;
    int leaf = top == null ? run : top.run;
    Branch branch = holder == null ? null : tree.writable(holder.branch());
    byte[] array;
    int shift;
    if (branch == null) {
      record = values.resize(record, at - top.at, oldBytes, length);
      Value root = root();
      array = root.array;
      shift = root.at - top.at;
    } else {
      int start = branch.start(leaf);
      branch.resize(leaf, at - start, oldBytes, length, top == null ? entries : 0);
      array = branch.array(leaf);
      shift = branch.start(leaf) - start;
    }
    System.arraycopy(source, offset, array, at + shift, length);
    changed = true;
    if (length == oldBytes) {
      return;
    }
    for (Value outer = container; outer != holder; outer = outer.parent) {
      int header = outer.at + shift + 1;
      Packed.write(array, header, Packed.read(array, header, 2) + length - oldBytes, 2);
    }
    if (branch != null) {
      branch.balance(leaf);
    }
  }
}
