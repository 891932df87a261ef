package dev.natsbroker.broker.jetstream.store.file.lsm;

/** The arithmetic of a blocked Bloom filter. A key sets five bits in a single word, so a probe reads one page; about 1 % of absent keys pass. */
final class BloomFilter {

    /** The words in one page of the filter. */
    static final int PAGE_WORDS = 512;

    private static final int BITS_PER_KEY = 12;

    private BloomFilter() {}

    static int wordsFor(int keys) {
        return keys * BITS_PER_KEY / Long.SIZE + 1;
    }

    static int pagesFor(int words) {
        return (words + PAGE_WORDS - 1) / PAGE_WORDS;
    }

    static int wordOf(int hash, int words) {
        return (int) (Integer.toUnsignedLong(hash) * words >>> 32);
    }

    /** A shift uses only the lowest six bits of its distance. */
    static long bitsOf(int hash) {
        long mixed = hash * 0x9E3779B97F4A7C15L;
        return 1L << (mixed >>> 58)
                | 1L << (mixed >>> 52)
                | 1L << (mixed >>> 46)
                | 1L << (mixed >>> 40)
                | 1L << (mixed >>> 34);
    }
}
