import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

/** An OpenID provider that grants `accessToken` to whoever completes the code flow with PKCE. */
export async function startProvider(accessToken: string) {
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
          Location: `${searchParams.get('redirect_uri')}?code=${code}&state=${searchParams.get('state')}`,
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
          ? { access_token: accessToken, token_type: 'Bearer', id_token: idToken }
          : { error: 'invalid_grant' },
      );
    } else {
      json(200, { issuer, authorization_endpoint: `${issuer}/authorize`, token_endpoint: `${issuer}/token` });
    }
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  const issuer: string = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { issuer, stop: () => server.close() };
}
