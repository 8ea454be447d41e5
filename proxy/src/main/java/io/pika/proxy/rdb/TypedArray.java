package io.pika.proxy.rdb;

import java.util.function.DoubleUnaryOperator;

/**
 * The element types of RedisJSON's arrays of numbers, by their CBOR tags (RFC 8746). Elements are little-endian. Each becomes the number that
 * JSON.GET shows, so a 32-bit 0.3 stays 0.3 instead of becoming 0.30000001192092896.
 */
enum TypedArray {
  U8(64, 1), U16(69, 2), U32(70, 4), U64(71, 8), I8(72, 1), I16(77, 2), I32(78, 4), I64(79, 8),
  F16(84, 2), F32(85, 4), F64(86, 8),
  /** The tag is RedisJSON's own. */
  BF16(0x10000, 2);

  /** Enough to tell any two 16-bit floats apart. */
  private static final int MAX_HALF_DIGITS = 5;

  private final int tag;
  private final int elementBytes;

  TypedArray(int tag, int elementBytes) {
    this.tag = tag;
    this.elementBytes = elementBytes;
  }

  static TypedArray ofTag(long tag) {
    for (TypedArray type : values()) {
      if (type.tag == tag) {
        return type;
      }
    }
    throw new DamagedException("unknown CBOR tag " + Long.toUnsignedString(tag) + " in a JSON document");
  }

  int elementBytes() {
    return elementBytes;
  }

  /** Takes one element, and returns it as JSON. */
  String takeText(PackedBytes elements) {
    long bits = elements.takeLittleEndian(elementBytes);
    int unusedBits = Long.SIZE - Byte.SIZE * elementBytes;
    return switch (this) {
      case U8, U16, U32, U64 -> Long.toUnsignedString(bits);
      case I8, I16, I32, I64 -> Long.toString(bits << unusedBits >> unusedBits);
      case F16 -> text(shortest(Float.float16ToFloat((short) bits), TypedArray::toFloat16));
      case BF16 -> text(shortest(Float.intBitsToFloat((int) bits << Short.SIZE), TypedArray::toBfloat16));
      case F32 -> text(Double.parseDouble(Float.toString(Float.intBitsToFloat((int) bits))));
      case F64 -> text(Double.longBitsToDouble(bits));
    };
  }

  /** JSON has no infinity or NaN, and RedisJSON loads them as null. */
  static String text(double number) {
    return Double.isFinite(number) ? Double.toString(number).replace('E', 'e') : "null";
  }

  /** Rounds a fraction to the fewest digits that give the same number in the narrow format. */
  private static double shortest(double exact, DoubleUnaryOperator narrow) {
    if (!Double.isFinite(exact) || exact == Math.rint(exact)) {
      return exact;
    }
    int magnitude = (int) Math.floor(Math.log10(Math.abs(exact)));
    for (int digits = 1; digits <= MAX_HALF_DIGITS; digits++) {
      double scale = powerOfTen(digits - 1 - magnitude);
      double rounded = Math.copySign(Math.round(Math.abs(exact) * scale) / scale, exact);
      if (narrow.applyAsDouble(rounded) == exact) {
        return rounded;
      }
    }
    return exact;
  }

  /** By squaring, which above 1e22 has the same rounding errors as RedisJSON's result. */
  private static double powerOfTen(int exponent) {
    double power = 1;
    double square = 10;
    for (int rest = Math.abs(exponent); rest > 0; rest >>= 1) {
      power *= (rest & 1) == 0 ? 1 : square;
      square *= square;
    }
    return exponent < 0 ? 1 / power : power;
  }

  private static double toFloat16(double number) {
    return Float.float16ToFloat(Float.floatToFloat16((float) number));
  }

  /** Keeps the upper half of a float's bits, rounded to the nearest, with ties to even. */
  private static double toBfloat16(double number) {
    int bits = Float.floatToRawIntBits((float) number);
    return Float.intBitsToFloat((bits + 0x7fff + ((bits >> Short.SIZE) & 1)) & 0xffff0000);
  }
}
