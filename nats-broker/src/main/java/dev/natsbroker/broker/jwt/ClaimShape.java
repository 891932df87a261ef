package dev.natsbroker.broker.jwt;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The required type of a claim, and how it is parsed. The rules are those of Go's JSON decoder, with which nats-server and {@code nsc} read
 * the same JWT: names match case-insensitively, and a repeated claim is decoded on top of the earlier one. A claim of the wrong type is
 * rejected, because it would read as missing, which often allows everything. Immutable.
 */
interface ClaimShape {
    ClaimShape STRING = new Scalar("a JSON string", JsonNode::isString);
    ClaimShape BOOLEAN = new Scalar("a JSON boolean", JsonNode::isBoolean);
    ClaimShape NUMBER = new Scalar(
            "a whole JSON number of at most 64 bits", value -> value.isIntegralNumber() && value.canConvertToLong());
    ClaimShape STRINGS = new ListOf(STRING);

    /**
     * Reads the value at the current position of {@code json}.
     *
     * @param before the claim's value so far; may be modified
     * @param what names the claim in errors
     * @return a missing node for no value
     * @throws InvalidTokenException if it has another shape
     */
    JsonNode read(JsonParser json, JsonNode before, String what);

    private static void require(boolean fits, String what, String description) {
        if (!fits) {
            throw new InvalidTokenException(what + " has to be " + description);
        }
    }

    private static boolean isNull(JsonParser json) {
        return json.hasToken(JsonToken.VALUE_NULL);
    }

    private static ObjectNode openObject(JsonParser json, JsonNode before, String what) {
        require(json.hasToken(JsonToken.START_OBJECT), what, "a JSON object");
        return before instanceof ObjectNode begun ? begun : JsonNodeFactory.instance.objectNode();
    }

    /** A value that replaces an earlier one as a whole; null changes nothing. */
    record Scalar(String description, Predicate<JsonNode> fits) implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            if (isNull(json)) {
                return before;
            }
            JsonNode value = json.readValueAsTree();
            require(fits.test(value), what, description);
            return value;
        }
    }

    /** An object of known claims, which are returned in lower case; others are dropped. */
    record Fields(Map<String, ClaimShape> shapes) implements ClaimShape {
        static final Fields NONE = new Fields(Map.of());

        private static final char LONG_S = '\u017F';
        private static final char KELVIN_SIGN = '\u212A';

        Fields with(ClaimShape shape, String... names) {
            Map<String, ClaimShape> more = new HashMap<>(shapes);
            for (String name : names) {
                more.put(name, shape);
            }
            return new Fields(more);
        }

        Fields with(Fields others) {
            Map<String, ClaimShape> more = new HashMap<>(shapes);
            more.putAll(others.shapes);
            return new Fields(more);
        }

        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            if (isNull(json)) {
                return before;
            }
            ObjectNode object = openObject(json, before, what);
            for (String key = json.nextName(); key != null; key = json.nextName()) {
                json.nextToken();
                String name = fold(key);
                ClaimShape shape = shapes.get(name);
                if (shape == null) {
                    json.skipChildren();
                } else {
                    put(object, name, shape.read(json, object.path(name), "the claim " + name));
                }
            }
            return object;
        }

        private static void put(ObjectNode object, String name, JsonNode value) {
            if (value.isMissingNode()) {
                object.remove(name);
            } else {
                object.set(name, value);
            }
        }

        /** Go folds exactly two non-ASCII letters to ASCII; Java's own folding would also fold the Turkish forms of i. */
        private static String fold(String key) {
            char[] letters = key.replace(LONG_S, 's').replace(KELVIN_SIGN, 'k').toCharArray();
            for (int i = 0; i < letters.length; i++) {
                if (letters[i] >= 'A' && letters[i] <= 'Z') {
                    letters[i] = Character.toLowerCase(letters[i]);
                }
            }
            return new String(letters);
        }
    }

    /** An object whose keys are data, and keep their letter case. */
    record MapOf(ClaimShape members) implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            if (isNull(json)) {
                return MissingNode.getInstance();
            }
            ObjectNode object = openObject(json, before, what);
            for (String key = json.nextName(); key != null; key = json.nextName()) {
                json.nextToken();
                JsonNode value = members.read(json, MissingNode.getInstance(), "each member of " + what);
                object.set(key, value.isMissingNode() ? object.nullNode() : value);
            }
            return object;
        }
    }

    /** An array. A repeated array takes the length of the last one, and each element is decoded on top of the earlier one at its index. */
    record ListOf(ClaimShape members) implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            if (isNull(json)) {
                return MissingNode.getInstance();
            }
            require(json.hasToken(JsonToken.START_ARRAY), what, "a JSON array");
            ArrayNode array = JsonNodeFactory.instance.arrayNode();
            while (json.nextToken() != JsonToken.END_ARRAY) {
                JsonNode value = members.read(json, before.path(array.size()), "each member of " + what);
                array.add(value.isMissingNode() ? array.nullNode() : value);
            }
            return array;
        }
    }

    /** An array to which a repetition appends. */
    record Accumulated(ClaimShape members) implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            ArrayNode all = before instanceof ArrayNode begun ? begun : JsonNodeFactory.instance.arrayNode();
            new ListOf(members).read(json, MissingNode.getInstance(), what).forEach(all::add);
            return all;
        }
    }

    /** A claim that null resets. */
    record Resettable(ClaimShape shape) implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            return isNull(json) ? MissingNode.getInstance() : shape.read(json, before, what);
        }
    }

    /** A string, or a value of another shape that {@code fits}; a repetition replaces it. */
    record StringOr(ClaimShape other, JsonToken opening, String description, Predicate<JsonNode> fits)
            implements ClaimShape {
        @Override
        public JsonNode read(JsonParser json, JsonNode before, String what) {
            if (isNull(json) || json.hasToken(JsonToken.VALUE_STRING)) {
                return STRING.read(json, MissingNode.getInstance(), what);
            }
            require(json.hasToken(opening), what, description);
            JsonNode value = other.read(json, MissingNode.getInstance(), what);
            require(fits.test(value), what, description);
            return value;
        }
    }
}
