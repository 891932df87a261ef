import { createHash, generateKeyPairSync, randomUUID, sign } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** An OpenID provider that grants `accessToken` to whoever completes the code flow with PKCE. A test can change its `answers`. */
export async function startProvider(accessToken: string) {
  const answers = { accessToken, error: '' };
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const challenges = new Map<string | null, string | null>();
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', issuer);
    const json = (status: number, body: unknown) =>
      response
        .writeHead(status, { 'Content-Type': 'application/json', 'Access-Control-Allow-Origin': '*' })
        .end(JSON.stringify(body));
    if (pathname === '/authorize') {
      const code = randomUUID();
      challenges.set(code, searchParams.get('code_challenge'));
      response
        .writeHead(302, {
          Location: `${searchParams.get('redirect_uri')}?${answers.error ? `error=${answers.error}` : `code=${code}`}&state=${searchParams.get('state')}`,
          'Cross-Origin-Opener-Policy': 'same-origin',
        })
        .end();
    } else if (pathname === '/token') {
      const form = new URLSearchParams(await text(request));
      const isVerified =
        challenges.get(form.get('code')) ===
        createHash('sha256')
          .update(form.get('code_verifier') ?? '')
          .digest('base64url');
      const idToken = `e30.${Buffer.from('{"sub":"alice"}').toString('base64url')}.`;
      json(
        isVerified ? 200 : 400,
        isVerified
          ? { access_token: answers.accessToken, token_type: 'Bearer', id_token: idToken }
          : { error: 'invalid_grant' },
      );
    } else if (pathname === '/keys') {
      json(200, { keys: [publicKey.export({ format: 'jwk' })] });
    } else {
      json(200, {
        issuer,
        jwks_uri: `${issuer}/keys`,
        authorization_endpoint: `${issuer}/authorize`,
        token_endpoint: `${issuer}/token`,
      });
    }
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  function signed(claims: object): string {
    const parts = [{ alg: 'RS256' }, { iss: issuer, ...claims }];
    const content = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${content}.${sign('sha256', Buffer.from(content), privateKey).toString('base64url')}`;
  }
  return { issuer, answers, signed, stop: () => server.close() };
}
