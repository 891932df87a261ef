const BLOCK = /-{3,}BEGIN [^-]*-{3,}(.*?)(?<!-)-{3,}END /gs;
const JWT = /^eyJ[\w-]+\.[\w-]+\.[\w-]+$/;
const SEED = /^SU[A-Z2-7]{56}$/;

/** Finds the seed and any JWT, however an editor or a mail program has encoded, wrapped or indented them. */
export function readCredentials(file: Uint8Array): { jwt?: string; seed?: string } {
  // All that matters is ASCII, so without the zeros of UTF-16 every encoding reads alike.
  const text = new TextDecoder().decode(file.filter((byte) => byte > 0 && byte < 0x80));
  const blocks = [...text.matchAll(BLOCK)].map(([, content = '']) => content.replace(/[^\w.-]/g, ''));
  // The blocks come first, because a comment may have earlier credentials.
  const words = [...blocks, ...(text.match(/[\w.-]+/g) ?? [])];
  return { jwt: words.find((word) => JWT.test(word)), seed: words.find((word) => SEED.test(word)) };
}
