package dev.natsbroker.broker.release.names;

/**
 * A line of a release's list.
 *
 * @param path the name of a root, and then {@code .member}, {@code []} for the elements of a list, <code>{}</code> for the values of a map,
 *     {@code =CONSTANT} of an enum, or {@code <Tag>} of a subtype
 * @param type the form of the value, without the names of our classes
 */
record Name(Use use, String path, String type) {

    private static final String SEPARATORS = ".[{=<";

    static Name parse(String line) {
        String[] words = line.split(" ", 3);
        return new Name(Use.of(words[0]), words[1], words[2]);
    }

    /** Returns {@code text} if it can be one step of a path. */
    static String word(String text) {
        if (!text.matches("[\\w-]+")) {
            throw new IllegalStateException("Cannot list the name '" + text + "': use letters, digits, - and _");
        }
        return text;
    }

    /** Whether its path is {@code other}, or leads through it. */
    boolean isWithin(String other) {
        return path.startsWith(other)
                && (path.length() == other.length() || SEPARATORS.indexOf(path.charAt(other.length())) >= 0);
    }

    /** The path without its last step; empty for a root. */
    String parent() {
        return path.substring(0, path.length() - step().length());
    }

    /** The last step of the path, with its separator; the whole path of a root. */
    String step() {
        int start = SEPARATORS.chars().map(path::lastIndexOf).max().orElseThrow();
        return path.substring(Math.max(0, start));
    }

    @Override
    public String toString() {
        return use + " " + path + " " + type;
    }
}
