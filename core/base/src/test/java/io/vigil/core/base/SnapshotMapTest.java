package io.vigil.core.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SnapshotMapTest {
  private record Version(SnapshotMap<Integer> map, TreeMap<String, Integer> model) {}

  @Test
  void everyVersionAndEveryDifferenceMatchesASortedMap() {
    Random random = new Random(1);
    List<Version> versions = new ArrayList<>();
    versions.add(new Version(SnapshotMap.empty(), new TreeMap<>()));
    for (int i = 0; i < 2_000; i++) {
      Version last = versions.get(i);
      String name = Integer.toString(random.nextInt(200));
      Integer value = random.nextInt(3) == 0 ? null : random.nextInt(3);
      Version next = new Version(last.map.with(name, value), new TreeMap<>(last.model));
      next.model.compute(name, (any, old) -> value);
      versions.add(next);
      assertThat(next.map.get(name)).isEqualTo(value);
      assertThat(next.map == last.map).isEqualTo(next.model.equals(last.model));

      Version other = versions.get(random.nextBoolean() ? i : random.nextInt(i + 1));
      String prefix = name.substring(0, random.nextInt(2));
      List<Map.Entry<String, Integer>> visited = new ArrayList<>();
      other.map.forEach(prefix, (each, found) -> visited.add(Map.entry(each, found)));
      assertThat(visited)
          .isEqualTo(List.copyOf(other.model.subMap(prefix, prefix + "~").entrySet()));
      assertChanges(other, next);
      assertChanges(next, other);
    }
  }

  private static void assertChanges(Version from, Version to) {
    List<String> found = new ArrayList<>();
    to.map.changesSince(from.map, (name, old, now) -> found.add(name + " " + old + " " + now));
    TreeSet<String> names = new TreeSet<>(from.model.keySet());
    names.addAll(to.model.keySet());
    assertThat(found)
        .isEqualTo(
            names.stream()
                .filter(name -> !Objects.equals(from.model.get(name), to.model.get(name)))
                .map(name -> name + " " + from.model.get(name) + " " + to.model.get(name))
                .toList());
  }

  @Test
  void namesThatComeInOrderDoNotExhaustTheStack() {
    SnapshotMap<Integer> map = SnapshotMap.empty();
    for (int i = 0; i < 50_000; i++) {
      map = map.with("a" + (100_000 + i), i).with("b" + (200_000 - i), i);
    }
    assertThat(map.get("a149999")).isEqualTo(49_999);
  }
}
