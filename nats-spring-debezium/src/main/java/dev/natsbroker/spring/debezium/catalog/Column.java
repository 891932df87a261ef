package dev.natsbroker.spring.debezium.catalog;

/**
 * A column that has not been dropped.
 *
 * @param sql its name in a statement
 * @param type the name of its type, or of the base type of its domain; {@code anyenum} for an enum, and with a leading underscore for an array
 * @param version changes when the column is altered, or the labels of its enum are
 * @param hasDefault whether it has one, or had one when it was added
 */
record Column(
        String name,
        String sql,
        int number,
        String type,
        String version,
        boolean isNullable,
        boolean hasDefault,
        boolean isGenerated,
        boolean isNestedArray,
        boolean isReadable) {}
