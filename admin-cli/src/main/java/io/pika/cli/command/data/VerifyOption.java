package io.pika.cli.command.data;

/**
 * The value of --verify.
 *
 * @param keys 0: see the share
 * @param share of all keys, 0 to 1
 */
record VerifyOption(int keys, double share) {
  /** Throws {@link IllegalArgumentException} with a message for the user. */
  static VerifyOption parse(String text) {
    boolean share = text.endsWith("%");
    String digits = share ? text.substring(0, text.length() - 1) : text;
    double amount;
    try {
      amount = Double.parseDouble(digits);
    } catch (NumberFormatException none) {
      throw new IllegalArgumentException("--verify is " + digits + "; it must be a number", none);
    }
    if (Double.isNaN(amount) || amount < 0 || amount > (share ? 100 : Integer.MAX_VALUE)) {
      throw new IllegalArgumentException(
          "--verify is " + text + "; it must be a number of keys, or up to 100%");
    }
    return share ? new VerifyOption(0, amount / 100) : new VerifyOption((int) Math.ceil(amount), 0);
  }
}
