// Loaded on first use.
import { decode, decodeTimestampToTimeSpec, EXT_TIMESTAMP, ExtData, ExtensionCodec } from '@msgpack/msgpack';
import { base64Of } from '../payload';
import { type JsonText, jsonText } from './json-text';
import { isMessagePack } from './message-pack-syntax';

const extensionCodec = new ExtensionCodec();
extensionCodec.register({ type: EXT_TIMESTAMP, encode: () => null, decode: timestampOf });

export function decodeMessagePack(data: Uint8Array): JsonText {
  if (!isMessagePack(data)) throw new Error('it is not exactly one value');
  const mapKeyConverter = (key: unknown) => {
    if (key instanceof Uint8Array) return base64Of(key);
    if (typeof key === 'object' && key !== null) throw new Error('a key is neither text nor a number');
    return String(key);
  };
  // jsonText limits the depth, with the same words for all formats.
  const maxDepth = Number.MAX_SAFE_INTEGER;
  return jsonText(decode(data, { useBigInt64: true, extensionCodec, mapKeyConverter, maxDepth }), plain);
}

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return { base64: base64Of(value) };
  if (value instanceof ExtData) return { extension: value.type, data: value.data };
  return value;
}

/** A `Date` would lose the nanoseconds. */
function timestampOf(data: Uint8Array): unknown {
  const { sec, nsec } = decodeTimestampToTimeSpec(data);
  const time: string | null = new Date(sec * 1000).toJSON();
  const fraction = nsec ? `.${String(nsec).padStart(9, '0')}` : '';
  return time && nsec < 1e9 ? time.replace('.000', fraction) : new ExtData(EXT_TIMESTAMP, data);
}
