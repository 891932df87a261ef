package dev.natsbroker.broker.release.names;

/** Writes the list of the release that the argument names, with the code on the class path, below the working directory. */
final class NameRecorder {
    private NameRecorder() {}

    public static void main(String[] arguments) throws Exception {
        System.setProperty("generate.names", arguments[0]);
        ReleasedNamesTest.findNames();
    }
}
