package io.vigil.core.rdb;

/** The id of a module's data type: nine characters of 6 bits, then an encoding version of 10. */
public final class ModuleId {
  private static final String CHARACTERS =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final int NAME_LENGTH = 9;
  private static final int VERSION_BITS = 10;

  private ModuleId() {}

  public static long of(String name, int version) {
    long id = 0;
    for (int i = 0; i < name.length(); i++) {
      id = id << 6 | CHARACTERS.indexOf(name.charAt(i));
    }
    id = id << VERSION_BITS | version;
    if (name.length() != NAME_LENGTH || !name(id).equals(name) || version(id) != version) {
      throw new IllegalArgumentException("Not a module type: " + name + ", version " + version);
    }
    return id;
  }

  public static String name(long id) {
    StringBuilder name = new StringBuilder();
    for (int shift = 58; shift >= VERSION_BITS; shift -= 6) {
      name.append(CHARACTERS.charAt((int) (id >>> shift) & 63));
    }
    return name.toString();
  }

  public static int version(long id) {
    return (int) id & (1 << VERSION_BITS) - 1;
  }
}
