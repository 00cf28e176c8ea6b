package io.vigil.core.type.vectorset;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.structure.Rows;
import java.util.function.IntPredicate;

/** The nodes of a set in the order of their names: an AVL tree with a row for each node. */
final class NameIndex {
  static final int NONE = -1;

  private static final int LEFT = 0;
  private static final int RIGHT = 4;
  private static final int HEIGHT = 8;
  private static final int ROW_BYTES = 12;

  final Rows rows;
  private final Elements elements;
  private int root = NONE;

  NameIndex(Allocator allocator, Elements elements) {
    this.rows = new Rows(allocator, ROW_BYTES);
    this.elements = elements;
  }

  NameIndex(Allocator allocator, Elements elements, NameIndex original) {
    this.rows = original.rows.copyTo(allocator);
    this.elements = elements;
    this.root = original.root;
  }

  int find(byte[] name) {
    int node = root;
    while (node != NONE) {
      int order = elements.compareName(node, name);
      if (order == 0) {
        break;
      }
      node = child(node, order > 0 ? LEFT : RIGHT);
    }
    return node;
  }

  /** Visits nodes in order, from the first that has {@code reached} a bound, until told to stop. */
  void visit(IntPredicate reached, IntPredicate goesOn) {
    visit(root, reached, goesOn);
  }

  private boolean visit(int node, IntPredicate reached, IntPredicate goesOn) {
    if (node == NONE) {
      return true;
    }
    if (reached.test(node) && !(visit(child(node, LEFT), reached, goesOn) && goesOn.test(node))) {
      return false;
    }
    return visit(child(node, RIGHT), reached, goesOn);
  }

  /** Adds the next node, whose name is new. */
  void add(byte[] name) {
    root = insert(root, rows.add(NONE), name);
  }

  /** Call before the node leaves the elements. The last node takes its number. */
  void remove(int node) {
    root = delete(root, node, elements.name(node).bytes());
    int last = rows.count() - 1;
    if (last == root) {
      root = node;
    } else if (last != node) {
      byte[] name = elements.name(last).bytes();
      int parent = root;
      for (int next = root; next != last; next = child(next, sideOf(next, name))) {
        parent = next;
      }
      rows.putInt(parent, sideOf(parent, name), node);
    }
    rows.remove(node);
  }

  // Each of the following changes a subtree and returns its new root.

  private int insert(int tree, int node, byte[] name) {
    if (tree == NONE) {
      return adopt(node, LEFT, NONE);
    }
    int side = sideOf(tree, name);
    int child = child(tree, side);
    int height = height(child);
    int grown = insert(child, node, name);
    return grown == child && height(grown) == height ? tree : balance(adopt(tree, side, grown));
  }

  /** A null name stands for the first node. */
  private int delete(int tree, int node, byte[] name) {
    if (tree != node) {
      int side = name == null ? LEFT : sideOf(tree, name);
      return balance(adopt(tree, side, delete(child(tree, side), node, name)));
    }
    int left = child(node, LEFT);
    int right = child(node, RIGHT);
    if (left == NONE || right == NONE) {
      return left == NONE ? right : left;
    }
    int next = right;
    while (child(next, LEFT) != NONE) {
      next = child(next, LEFT);
    }
    return balance(adopt(adopt(next, RIGHT, delete(right, next, null)), LEFT, left));
  }

  private int balance(int tree) {
    int lean = lean(tree);
    if (Math.abs(lean) < 2) {
      return tree;
    }
    int heavy = lean < 0 ? LEFT : RIGHT;
    if (lean(child(tree, heavy)) * lean < 0) {
      adopt(tree, heavy, raise(child(tree, heavy), RIGHT - heavy));
    }
    return raise(tree, heavy);
  }

  private int raise(int tree, int side) {
    int raised = child(tree, side);
    return adopt(raised, RIGHT - side, adopt(tree, side, child(raised, RIGHT - side)));
  }

  private int adopt(int tree, int side, int child) {
    rows.putInt(tree, side, child);
    rows.putInt(tree, HEIGHT, 1 + Math.max(height(child), height(child(tree, RIGHT - side))));
    return tree;
  }

  private int sideOf(int tree, byte[] name) {
    return elements.compareName(tree, name) > 0 ? LEFT : RIGHT;
  }

  private int child(int tree, int side) {
    return rows.getInt(tree, side);
  }

  private int height(int tree) {
    return tree == NONE ? 0 : rows.getInt(tree, HEIGHT);
  }

  private int lean(int tree) {
    return height(child(tree, RIGHT)) - height(child(tree, LEFT));
  }

  void verify() {
    for (int node = 0; node < rows.count(); node++) {
      Invariant.check(find(elements.name(node).bytes()) == node, "element out of order");
      Invariant.check(Math.abs(lean(node)) < 2, "names out of balance");
    }
  }
}
