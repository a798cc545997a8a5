package dev.likewise.common;

/** The Levenshtein distance between two words, which error messages use to suggest a correction for a typo. */
public final class EditDistance {
    private EditDistance() {}

    /**
     * Returns the number of UTF-16 units to replace, insert or delete. Runs in time proportional to the product of the
     * lengths.
     */
    public static int of(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[b.length()];
    }
}
