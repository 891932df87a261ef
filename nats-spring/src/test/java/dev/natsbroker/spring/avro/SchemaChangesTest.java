package dev.natsbroker.spring.avro;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaChangesTest {
    private static final String MILLIS = "{'type':'long','logicalType':'timestamp-millis'}";
    private static final String MICROS = "{'type':'long','logicalType':'timestamp-micros'}";

    /** A record that contains itself, with one more field of this type. */
    private static Schema order(String type) {
        return new Schema.Parser()
                .parse(
                        ("{'type':'record','name':'Order','fields':[{'name':'next','type':['null','Order']},{'name':'x','type':"
                                        + type + "}]}")
                                .replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            %s                                                           | Order.x
            ['null',%s]                                                  | Order.x
            {'type':'array','items':{'type':'map','values':['null',%s]}} | Order.x[]{}
            ['null',{'type':'record','name':'Line','fields':[{'name':'rest','type':{'type':'array','items':'Line'}},{'name':'at','type':%s}]}] | Order.x.at
            """)
    void shouldNameAChangedLogicalTypeAtAnyDepth(String type, String field) {
        Schema millis = order(type.replace("%s", MILLIS));
        Schema micros = order(type.replace("%s", MICROS));

        assertThat(SchemaChanges.ofLogicalTypes(micros, millis))
                .containsExactly(
                        "field '" + field + "' is written as long timestamp-millis and read as long timestamp-micros");
        assertThat(SchemaChanges.ofLogicalTypes(millis, order(type.replace("%s", MILLIS))))
                .isEmpty();
        assertThat(SchemaChanges.ofStructure(micros, millis)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'type':'bytes','logicalType':'decimal','precision':9,'scale':4} | {'type':'bytes','logicalType':'decimal','precision':9,'scale':2} | decimal(9, 2) and read as bytes decimal(9, 4)
            {'type':'bytes','logicalType':'decimal','precision':9,'scale':0} | {'type':'bytes','logicalType':'decimal','precision':9}           |
            ['null',{'type':'long','logicalType':'time-micros'}]             | {'type':'int','logicalType':'time-millis'}                       | int time-millis and read as long time-micros
            ['long',{'type':'int','logicalType':'date'}]                     | {'type':'int','logicalType':'date'}                              |
            {'type':'long','logicalType':'cents'}                            | 'long'                                                           | as long and read as long cents
            {'type':'record','name':'L','fields':[{'name':'b','aliases':['a'],'type':'int'}]} | {'type':'record','name':'L','fields':[{'name':'a','type':{'type':'int','logicalType':'date'}}]} | Order.x.b
            """)
    void shouldCompareTheLogicalTypesThatAReaderPairs(String reader, String writer, @Nullable String expected) {
        assertFinds(SchemaChanges.ofLogicalTypes(order(reader), order(writer)), expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'long'                                                   | 'int'                                          |
            'int'                                                    | 'long'                                         | 'Order.x' is written as long and read as int
            ['null','int']                                           | ['null','int','string']                        | written as string and read as [null, int]
            {'type':'enum','name':'E','symbols':['A']}               | {'type':'enum','name':'E','symbols':['A','B']} | [B], which the reader's enum lacks, and that enum has no default
            {'type':'enum','name':'E','symbols':['A'],'default':'A'} | {'type':'enum','name':'E','symbols':['A','B']} |
            {'type':'fixed','name':'F','size':4}                     | {'type':'fixed','name':'F','size':8}           | F of 8 bytes and read as F of 4 bytes
            ['null',{'type':'record','name':'L','fields':[{'name':'a','type':'int'}]}] | {'type':'record','name':'L','fields':[]} | 'Order.x.a' is not written, and has no default
            """)
    void shouldNameTheFieldOnWhichAReaderFails(String reader, String writer, @Nullable String expected) {
        assertFinds(SchemaChanges.ofStructure(order(reader), order(writer)), expected);
    }

    private static void assertFinds(List<String> changes, @Nullable String expected) {
        if (expected == null) {
            assertThat(changes).isEmpty();
        } else {
            assertThat(changes).singleElement().asString().contains(expected);
        }
    }
}
