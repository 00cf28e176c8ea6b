package io.vigil.core.type.json;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.SnapshotCursor;
import io.vigil.core.node.CommandTester;
import io.vigil.core.resp.Reply;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random edits against a model, with sizes on both sides of every limit of the layout. */
class JsonModelTest {
  private final CommandTester node = new CommandTester("enable-debug-command yes");
  private final Keyspace keyspace = node.node().keyspace();
  private Random random;
  private Model root;
  private int names;

  /** A container with its children, or a scalar with its text. */
  private static final class Model {
    final char bracket;
    final List<Model> children = new ArrayList<>();
    String name;
    String text;

    Model(char bracket, String text) {
      this.bracket = bracket;
      this.text = text;
    }

    @Override
    public String toString() {
      if (text != null) {
        return text;
      }
      return children.stream()
          .map(child -> bracket == '{' ? "\"" + child.name + "\":" + child : child.toString())
          .collect(Collectors.joining(",", "" + bracket, bracket == '{' ? "}" : "]"));
    }
  }

  private String letters() {
    int length =
        random.nextInt(12) > 0
            ? random.nextInt(80)
            : random.nextInt(random.nextInt(6) > 0 ? 2500 : 20_000);
    return String.valueOf((char) ('a' + random.nextInt(26))).repeat(length);
  }

  private String newName() {
    return "n" + names++ + (random.nextInt(30) == 0 ? letters() : "");
  }

  private Model generate(int depth) {
    int kind = random.nextInt(depth == 0 ? 5 : 9);
    if (kind >= 5) {
      return container(kind % 2 == 0 ? '{' : '[', random.nextInt(8) == 0 ? 400 : 6, depth);
    }
    return new Model(
        ' ',
        switch (kind) {
          case 0 -> "\"" + letters() + "\"";
          case 1 -> Long.toString(random.nextLong() >> random.nextInt(64));
          case 2 -> Double.toString(random.nextInt(1, 1_000_000) / 100.0);
          case 3 -> "" + random.nextInt(10);
          default -> List.of("null", "true", "false").get(random.nextInt(3));
        });
  }

  private Model container(char bracket, int most, int depth) {
    Model container = new Model(bracket, null);
    int count = random.nextInt(most);
    for (int i = 0; i < count; i++) {
      container.children.add(generate(count > 10 && random.nextInt(50) > 0 ? 0 : depth - 1));
      container.children.getLast().name = newName();
    }
    return container;
  }

  private static String step(Model parent, int index) {
    return parent.bracket == '{' ? "." + parent.children.get(index).name : "[" + index + "]";
  }

  private void run(String... command) {
    assertThat(node.run(command)).isNotInstanceOfAny(Reply.Failure.class, Reply.Nil.class);
  }

  private void edit() {
    Model target = root;
    StringBuilder path = new StringBuilder("$");
    for (int tries = random.nextInt(12); tries > 0 && !target.children.isEmpty(); tries--) {
      int index = random.nextInt(target.children.size());
      if (target.children.get(index).text == null && path.length() < 10_000) {
        path.append(step(target, index));
        target = target.children.get(index);
      }
    }
    if (target.children.isEmpty() || random.nextInt(3) == 0) {
      add(target, path.toString());
    } else {
      change(target, path.toString(), random.nextInt(target.children.size()));
    }
  }

  private void add(Model target, String path) {
    for (int count = random.nextInt(10) == 0 ? 60 : 1; count > 0; count--) {
      Model added = generate(count > 1 ? 0 : 2);
      added.name = newName();
      if (target.bracket == '{') {
        run("JSON.SET", "k", path + "." + added.name, added.toString());
        target.children.add(added);
      } else {
        Model second = generate(0);
        int index = random.nextInt(target.children.size() + 1);
        run("JSON.ARRINSERT", "k", path, "" + index, added.toString(), second.toString());
        target.children.addAll(index, List.of(added, second));
      }
    }
  }

  private void change(Model target, String path, int index) {
    List<Model> children = target.children;
    Model child = children.get(index);
    String childPath = path + step(target, index);
    assertThat(node.run("JSON.GET", "k", childPath).asText()).isEqualTo("[" + child + "]");
    int choice = random.nextInt(10);
    if (child.text != null && child.text.startsWith("\"") && choice < 7) {
      String suffix = letters();
      run("JSON.STRAPPEND", "k", childPath, "\"" + suffix + "\"");
      child.text = child.text.substring(0, child.text.length() - 1) + suffix + "\"";
    } else if (choice < 5 || target == root && children.size() < 3) {
      children.set(index, generate(2));
      children.get(index).name = child.name;
      run("JSON.SET", "k", childPath, children.get(index).toString());
    } else if (target.bracket == '{') {
      for (int count = choice == 9 ? children.size() * 3 / 4 : 1; count > 0; count--) {
        int removed = random.nextInt(children.size());
        run("JSON.DEL", "k", path + step(target, removed));
        children.set(removed, children.getLast());
        children.removeLast();
      }
    } else if (choice < 8) {
      assertThat(
              node.run("JSON.ARRPOP", "k", path.replaceFirst("^\\$\\.?", "."), "" + index).asText())
          .isEqualTo(children.remove(index).toString());
    } else {
      int end = Math.min(children.size() - 1, index + random.nextInt(200));
      run("JSON.DEL", "k", path + "[" + index + ":" + end + "]");
      children.subList(index, end).clear();
    }
  }

  private void check() {
    assertThat(node.run("JSON.GET", "k").asText()).isEqualTo(root.toString());
    keyspace.reclaimStep(Long.MAX_VALUE);
    keyspace.verify();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void editsMatchTheModel(long seed) {
    random = new Random(seed);
    for (int round = 0; round < 6; round++) {
      root = container(round % 2 == 0 ? '{' : '[', 4, 1);
      run("JSON.SET", "k", "$", root.toString());
      for (int i = 1; i <= 150; i++) {
        edit();
        if (i < 20 || i % 25 == 0) {
          check();
        }
      }
      keyspace.compactUntil(() -> false);
      check();
      run("COPY", "k", "copy");
      run("RENAME", "copy", "k");
      edit();
      check();
      // The digest does not depend on the layout, which loading chooses anew.
      String digest = node.text("DEBUG", "DIGEST");
      run("DEBUG", "RELOAD");
      assertThat(node.text("DEBUG", "DIGEST")).isEqualTo(digest);
      check();
    }
    run("DEL", "k");
    keyspace.reclaimStep(Long.MAX_VALUE);
    keyspace.verify();
  }

  @Test
  void aSnapshotSeesNoEditThatFollowsItsStart() {
    random = new Random(5);
    for (int round = 0; round < 4; round++) {
      root = new Model('[', null);
      for (int i = 0; i < 40; i++) {
        root.children.add(container(i % 2 == 0 ? '{' : '[', 400, 2));
      }
      run("JSON.SET", "k", "$", root.toString());
      byte[] undisturbed = snapshot(() -> {});
      assertThat(undisturbed).hasSizeGreaterThan(256 * 1024);
      boolean deletes = round == 3;
      int[] steps = {0};
      byte[] disturbed =
          snapshot(
              () -> {
                if (deletes && ++steps[0] > 10) {
                  node.run("DEL", "k");
                } else {
                  edit();
                  edit();
                  keyspace.verify();
                }
              });
      assertThat(disturbed).isEqualTo(undisturbed);
      assertThat(keyspace.snapshotHeldBytes()).isZero();
      if (!deletes) {
        check();
      }
    }
    keyspace.reclaimStep(Long.MAX_VALUE);
    keyspace.verify();
  }

  /** The value's bytes in a snapshot, with {@code between} run before each of its steps. */
  private byte[] snapshot(Runnable between) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    SnapshotCursor cursor = keyspace.openSnapshot();
    ImageBuffer images = new ImageBuffer(1024);
    while (!cursor.isDone()) {
      between.run();
      images.clear();
      cursor.step(1, images);
      while (images.next()) {
        bytes.write(images.array(), images.valueOffset(), images.pieceLength());
      }
    }
    cursor.close();
    return bytes.toByteArray();
  }
}
