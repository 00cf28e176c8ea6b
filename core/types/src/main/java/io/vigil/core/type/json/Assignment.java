package io.vigil.core.type.json;

import io.vigil.core.base.Sequences;
import io.vigil.core.spec.CommandError;
import java.util.List;

/** Setting or merging one value at one path: planned and checked first, and then applied. */
final class Assignment {
  enum Mode {
    SET,
    SET_IF_MISSING,
    SET_IF_PRESENT,
    MERGE
  }

  private static final CommandError NOT_AT_ROOT =
      new CommandError("ERR new objects must be created at the root");
  private static final CommandError NOT_STATIC = new CommandError("Err wrong static path");
  private static final CommandError NO_ELEMENT = new CommandError("ERR array index out of range");

  /** The steps of merging one member. */
  private static final int MERGE_STEPS = 4;

  private final Request request;
  private final Document document;
  private final Mode mode;
  private final Value value;

  /** The values to replace or to merge into. */
  private List<Value> targets = List.of();

  /** The object that gets a new member, and its name. */
  private Value object;

  private byte[] name;
  private boolean creates;

  /** An upper bound of the bytes that it stores. */
  private long addedBytes;

  /** Throws if the assignment is an error. Changes nothing. */
  Assignment(
      Request request, Document document, JsonPath path, JsonParser.Parsed parsed, Mode mode) {
    this.request = request;
    this.document = document;
    this.mode = mode;
    this.value = parsed.value();
    if (document.exists()) {
      plan(path);
    } else if (mode != Mode.SET_IF_PRESENT) {
      if (!path.isRoot()) {
        throw NOT_AT_ROOT;
      }
      creates = true;
    }
    checkLimits(parsed.depth());
  }

  private void plan(JsonPath path) {
    Value root = document.root();
    if (mode != Mode.SET_IF_MISSING) {
      targets = path.find(root, request.budget);
    }
    if (!targets.isEmpty() || mode == Mode.SET_IF_PRESENT) {
      return;
    }
    if (!path.isStatic()) {
      throw NOT_STATIC;
    }
    if (mode == Mode.SET_IF_MISSING && !path.find(root, request.budget).isEmpty()) {
      return;
    }
    if (!(Sequences.last(path.steps()) instanceof Step.Member member)) {
      throw NO_ELEMENT;
    }
    List<Value> parents = path.parent().find(root, request.budget);
    if (!parents.isEmpty() && parents.get(0).kind() == Kind.OBJECT) {
      object = parents.get(0);
      name = member.name;
    }
  }

  private void checkLimits(int depth) {
    long changes = merges() && targets.size() > 1 ? countChanges(value) : 1;
    request.chargeForChanges(targets, changes);
    request.requireDepth(object, depth);
    for (int i = 0; i < targets.size(); i++) {
      request.requireDepth(targets.get(i).parent, depth);
    }
    if (!changesAnything()) {
      return;
    }
    addedBytes =
        (long) value.packedBytes() * Math.max(1, targets.size()) + (name == null ? 0 : name.length);
    long size = document.exists() ? document.bytes() : 0;
    long freed = 0;
    if (size + addedBytes > Budget.MAX_DOCUMENT_BYTES && targets.size() == 1 && !merges()) {
      freed = targets.get(0).parent == null ? size : targets.get(0).totalBytes();
    }
    request.budget.requireGrowth(size, addedBytes, freed);
    request.chargeForCopies(targets.size(), value.packedBytes(), MERGE_STEPS * (changes - 1) + 1);
  }

  /** A merge patch and its members at any depth. */
  private static long countChanges(Value patch) {
    long count = 1;
    if (patch.kind() == Kind.OBJECT) {
      for (Value member = patch.first(); member != null; member = member.next()) {
        count += countChanges(member);
      }
    }
    return count;
  }

  boolean changesAnything() {
    return creates || object != null || !targets.isEmpty();
  }

  long addedBytes() {
    return addedBytes;
  }

  private boolean merges() {
    return mode == Mode.MERGE && value.kind() == Kind.OBJECT;
  }

  void apply() {
    if (creates) {
      document.replaceRoot(value);
    } else if (object != null) {
      document.addMember(object, name, value);
    } else {
      for (int i : Update.deepestFirst(targets)) {
        if (merges()) {
          merge(targets.get(i), value);
        } else {
          document.replace(document.refresh(targets.get(i)), value);
        }
      }
    }
  }

  /** Applies a JSON Merge Patch (RFC 7396). */
  private void merge(Value stale, Value patch) {
    Value target = document.refresh(stale);
    if (patch.kind() != Kind.OBJECT || target.kind() != Kind.OBJECT) {
      document.replace(target, withoutNulls(patch));
      return;
    }
    for (Value change = patch.first(); change != null; change = change.next()) {
      byte[] memberName = change.name().text();
      target = document.refresh(target);
      Value member = target.member(memberName);
      if (change.kind() == Kind.NULL) {
        if (member != null) {
          document.removeMember(member);
        }
      } else if (member == null) {
        document.addMember(target, memberName, withoutNulls(change));
      } else {
        merge(member, change);
      }
    }
  }

  /** What a patch makes of a value that is not an object. */
  private static Value withoutNulls(Value patch) {
    if (patch.kind() != Kind.OBJECT) {
      return patch;
    }
    Packer out = new Packer(Budget.unlimited(), patch.packedBytes());
    copyWithoutNulls(patch, out);
    return out.value();
  }

  private static void copyWithoutNulls(Value patch, Packer out) {
    int header = out.open(Packed.OBJECT);
    for (Value member = patch.first(); member != null; member = member.next()) {
      if (member.kind() == Kind.OBJECT) {
        out.put(member.array, member.entryAt, member.at - member.entryAt);
        copyWithoutNulls(member, out);
      } else if (member.kind() != Kind.NULL) {
        out.put(member.array, member.entryAt, member.end() - member.entryAt);
      }
    }
    out.close(header);
  }
}
