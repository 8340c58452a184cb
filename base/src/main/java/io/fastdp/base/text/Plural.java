package io.fastdp.base.text;

/** Writes a number with a noun in the right form: "1 node", "2 nodes". */
public final class Plural {
    private Plural() {}

    /** For a noun whose plural appends an "s". */
    public static String of(long number, String noun) {
        return of(number, noun, noun + "s");
    }

    public static String of(long number, String singular, String plural) {
        return number + " " + (number == 1 ? singular : plural);
    }
}
