package io.vigil.core.base;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.BiConsumer;

/**
 * An immutable map that is sorted by name, as an AVL tree whose versions share their nodes. A
 * reader keeps the version that it last saw, and later finds the changes without visiting the rest.
 */
public final class SnapshotMap<V> {
  private final Node<V> root;

  /** One name's values in two versions; null stands for an absent one. */
  @FunctionalInterface
  public interface Change<V> {
    void accept(String name, V before, V after);
  }

  private static final class Node<V> {
    final String name;
    final V value;
    final Node<V> left;
    final Node<V> right;
    final int height;

    Node(String name, V value, Node<V> left, Node<V> right) {
      this.name = name;
      this.value = value;
      this.left = left;
      this.right = right;
      height = 1 + Math.max(heightOf(left), heightOf(right));
    }

    Node<V> over(Node<V> newLeft, Node<V> newRight) {
      return new Node<>(name, value, newLeft, newRight);
    }
  }

  private SnapshotMap(Node<V> root) {
    this.root = root;
  }

  public static <V> SnapshotMap<V> empty() {
    return new SnapshotMap<>(null);
  }

  public boolean isEmpty() {
    return root == null;
  }

  /** Null if the name is absent. */
  public V get(String name) {
    Node<V> node = root;
    while (node != null) {
      int order = name.compareTo(node.name);
      if (order == 0) {
        return node.value;
      }
      node = order < 0 ? node.left : node.right;
    }
    return null;
  }

  /** A null {@code value} removes the name. Returns this version if nothing changes. */
  public SnapshotMap<V> with(String name, V value) {
    return Objects.equals(get(name), value) ? this : new SnapshotMap<>(put(root, name, value));
  }

  private static <V> Node<V> put(Node<V> node, String name, V value) {
    if (node == null) {
      return new Node<>(name, value, null, null);
    }
    int order = name.compareTo(node.name);
    if (order < 0) {
      return balanced(node, put(node.left, name, value), node.right);
    } else if (order > 0) {
      return balanced(node, node.left, put(node.right, name, value));
    } else if (value != null) {
      return new Node<>(node.name, value, node.left, node.right);
    } else if (node.right == null) {
      return node.left;
    }
    Node<V> next = node.right;
    while (next.left != null) {
      next = next.left;
    }
    return balanced(next, node.left, put(node.right, next.name, null));
  }

  private static <V> Node<V> balanced(Node<V> top, Node<V> left, Node<V> right) {
    if (heightOf(left) > heightOf(right) + 1) {
      Node<V> inner = left.right;
      return heightOf(left.left) >= heightOf(inner)
          ? left.over(left.left, top.over(inner, right))
          : inner.over(left.over(left.left, inner.left), top.over(inner.right, right));
    }
    if (heightOf(right) > heightOf(left) + 1) {
      Node<V> inner = right.left;
      return heightOf(right.right) >= heightOf(inner)
          ? right.over(top.over(left, inner), right.right)
          : inner.over(top.over(left, inner.left), right.over(inner.right, right.right));
    }
    return top.over(left, right);
  }

  private static int heightOf(Node<?> node) {
    return node == null ? 0 : node.height;
  }

  /** Visits the names that begin with {@code prefix}, in order. */
  public void forEach(String prefix, BiConsumer<String, V> action) {
    visit(root, prefix, action);
  }

  private static <V> void visit(Node<V> node, String prefix, BiConsumer<String, V> action) {
    if (node == null) {
      return;
    }
    if (node.name.startsWith(prefix)) {
      visit(node.left, prefix, action);
      action.accept(node.name, node.value);
      visit(node.right, prefix, action);
    } else {
      visit(prefix.compareTo(node.name) < 0 ? node.left : node.right, prefix, action);
    }
  }

  /** Visits the names whose values differ, in order. It skips the nodes that both versions have. */
  public void changesSince(SnapshotMap<V> earlier, Change<V> action) {
    Cursor<V> before = new Cursor<>(earlier.root);
    Cursor<V> after = new Cursor<>(root);
    while (true) {
      while (before.subtree != after.subtree) {
        (heightOf(before.subtree) > heightOf(after.subtree) ? before : after).descend();
      }
      before.subtree = null;
      after.subtree = null;
      Node<V> old = before.parents.peek();
      Node<V> now = after.parents.peek();
      if (old == null && now == null) {
        return;
      }
      int order = old == null ? 1 : now == null ? -1 : old.name.compareTo(now.name);
      V oldValue = order <= 0 ? before.take() : null;
      V newValue = order >= 0 ? after.take() : null;
      if (!Objects.equals(oldValue, newValue)) {
        action.accept(order <= 0 ? old.name : now.name, oldValue, newValue);
      }
    }
  }

  /** The rest of a walk: the subtree, and then each parent with its right side. */
  private static final class Cursor<V> {
    final Deque<Node<V>> parents = new ArrayDeque<>();
    Node<V> subtree;

    Cursor(Node<V> root) {
      subtree = root;
    }

    void descend() {
      parents.push(subtree);
      subtree = subtree.left;
    }

    V take() {
      Node<V> parent = parents.pop();
      subtree = parent.right;
      return parent.value;
    }
  }
}
