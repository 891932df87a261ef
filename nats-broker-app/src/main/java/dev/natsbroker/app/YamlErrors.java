package dev.natsbroker.app;

import org.yaml.snakeyaml.constructor.DuplicateKeyException;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/** Describes an error in YAML by its position. The parser's own description can quote a secret, as the name of an alias or a tag. */
final class YamlErrors {
    private static final String ADVICE =
            "; indent with spaces, and put a value with special characters in single quotes";

    private YamlErrors() {}

    static String explain(RuntimeException failure, String file, String text) {
        return switch (failure) {
            case DuplicateKeyException twice -> at(file, twice.getProblemMark()) + ": this key is set twice; keep one";
            case MarkedYAMLException marked
            when marked.getProblemMark() != null ->
                at(file, marked.getProblemMark()) + ": not valid YAML" + contextOf(marked) + ADVICE;
            case ReaderException unreadable ->
                PropertyFileLoader.positionAfter(
                                file, text.substring(0, text.offsetByCodePoints(0, unreadable.getPosition())))
                        + ": YAML does not allow this control character; remove it";
            default -> file + ": not valid YAML" + ADVICE;
        };
    }

    private static String at(String file, Mark mark) {
        return file + ":" + (mark.getLine() + 1) + ":" + (mark.getColumn() + 1);
    }

    /** A fixed phrase, such as "while scanning a quoted scalar". An unclosed quote shows only at the end of the file. */
    private static String contextOf(MarkedYAMLException failure) {
        Mark start = failure.getContextMark();
        return start == null ? "" : ", " + failure.getContext() + " that begins on line " + (start.getLine() + 1);
    }
}
