package dev.natsbroker.broker.json;

/** A value that is written as another one. */
public interface JsonWritable {

    /** What stands for it in JSON; called once each time that it is written. */
    Object asJson();
}
