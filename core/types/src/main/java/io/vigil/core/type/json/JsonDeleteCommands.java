package io.vigil.core.type.json;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** JSON.DEL, JSON.FORGET and JSON.CLEAR. */
final class JsonDeleteCommands {
  private static final CommandError IN_NUMBER_ARRAY = new CommandError("ERR bad object type");

  private JsonDeleteCommands() {}

  static List<CommandSpec> all() {
    return List.of(DEL, FORGET, CLEAR);
  }

  static final CommandSpec DEL =
      Request.writing("json.del", -2, "1.0.0")
          .arguments(Request.KEY, Request.PATH.optional())
          .summary("Deletes the values at a path of a JSON document, or the document.")
          .handler((DataInvocation call) -> delete(new Request(call)));

  static final CommandSpec FORGET =
      Request.writing("json.forget", -2, "1.0.0")
          .arguments(Request.KEY, Request.PATH.optional())
          .summary("An alias of JSON.DEL.")
          .handler((DataInvocation call) -> delete(new Request(call)));

  private static void delete(Request request) {
    Document document = request.write(1);
    if (!document.exists()) {
      request.reply().integer(0);
      return;
    }
    JsonPath path = request.path(2);
    long count = 1;
    if (!path.isRoot()) {
      Selection selection = new Selection();
      path.find(document.root(), request.budget)
          .forEach(match -> selection.add(match, request.budget));
      count = selection.remove(document, document.root());
    }
    if (path.isRoot() || count > 0 && document.root().first() == null) {
      document.delete();
    }
    request.finish("json.del", count > 0);
    request.reply().integer(count);
  }

  /** The matches as a tree of positions, which merges those that repeat or contain one another. */
  private static final class Selection {
    private static final int OBJECT_BYTES = 192;

    private final Map<Integer, Selection> below = new LinkedHashMap<>(2);
    private boolean selected;

    void add(Value match, Budget budget) {
      at(match, budget).selected = true;
    }

    private Selection at(Value value, Budget budget) {
      if (value.parent == null) {
        return this;
      }
      budget.spend(1);
      return at(value.parent, budget)
          .below
          .computeIfAbsent(
              value.position,
              position -> {
                budget.reserve(OBJECT_BYTES);
                return new Selection();
              });
    }

    /** Removes what is selected inside a container. Returns how many values that were. */
    long remove(Document document, Value container) {
      long count = 0;
      List<Integer> positions = new ArrayList<>();
      for (Map.Entry<Integer, Selection> entry : below.entrySet()) {
        if (entry.getValue().selected) {
          positions.add(entry.getKey());
        } else {
          count +=
              entry.getValue().remove(document, document.refresh(container).entry(entry.getKey()));
        }
      }
      if (container.kind() == Kind.OBJECT) {
        Value object = document.refresh(container);
        for (byte[] name : positions.stream().map(i -> object.entry(i).name().text()).toList()) {
          document.removeMember(document.refresh(container).member(name));
        }
      } else {
        removeElements(document, container, positions);
      }
      return count + positions.size();
    }

    /** Removes each run of consecutive positions at once, the last run first. */
    private static void removeElements(Document document, Value array, List<Integer> positions) {
      positions.sort(null);
      for (int last = positions.size() - 1; last >= 0; ) {
        int first = last;
        while (first > 0 && positions.get(first - 1) + 1 == positions.get(first)) {
          first--;
        }
        document.removeRange(
            document.refresh(array), positions.get(first), positions.get(last) + 1);
        last = first - 1;
      }
    }
  }

  static final CommandSpec CLEAR =
      Request.writing("json.clear", -2, "2.0.0")
          .arguments(Request.KEY, Request.PATH.optional())
          .summary("Empties the containers and zeroes the numbers at a path of a JSON document.")
          .handler((DataInvocation call) -> clear(new Request(call)));

  /** As in RedisJSON, matches are cleared in order, and an error keeps the earlier changes. */
  private static void clear(Request request) {
    if (request.call.count() > 3) {
      throw request.call.wrongArity();
    }
    Document document = request.writeExisting();
    List<Value> targets =
        request.path(2).find(document.root(), request.budget).stream()
            .filter(
                match ->
                    match.kind().isContainer()
                        ? match.first() != null
                        : match.kind().isNumeric() && match.real() != 0)
            .toList();
    request.chargeForChanges(targets, 1);
    int allowed = countAllowed(targets, request.budget);
    CommandError error = allowed < targets.size() ? IN_NUMBER_ARRAY : null;
    int count = 0;
    for (; count < allowed; count++) {
      Value target = document.refresh(targets.get(count));
      if (target == null) {
        error = Request.NO_PATH;
        break;
      }
      document.replace(target, cleared(target.kind()));
    }
    if (error != null && count == 0) {
      throw error;
    }
    request.finish("json.clear", count > 0);
    if (error == null) {
      request.reply().integer(count);
    } else {
      request.reply().error(error.text());
    }
  }

  /** The targets before the first in an array of only integers or only floats, as in RedisJSON. */
  private static int countAllowed(List<Value> targets, Budget budget) {
    Value mixed = null;
    for (int i = 0; i < targets.size(); i++) {
      Value target = targets.get(i);
      Value parent = target.parent;
      if (target.kind().isNumeric()
          && parent != null
          && parent != mixed
          && parent.kind() == Kind.ARRAY) {
        Value element = parent.first();
        for (; element != null && element.kind() == target.kind(); element = element.next()) {
          budget.spend(1);
        }
        if (element == null) {
          return i;
        }
        mixed = parent;
      }
    }
    return targets.size();
  }

  private static Value cleared(Kind kind) {
    Packer out = Packer.small();
    if (kind.isNumeric()) {
      return out.integer(0).value();
    }
    return out.close(out.open(kind == Kind.OBJECT ? Packed.OBJECT : Packed.ARRAY)).value();
  }
}
