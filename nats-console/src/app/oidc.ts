import type { Credentials } from './login';
import { OIDC_CHANNEL, type OidcSettings } from './settings';

export const providerOf = ({ issuer }: OidcSettings) => new URL(issuer).hostname;

/** Gets an access token by the authorization code flow with PKCE. The flow runs in a popup, so that its verifier stays in this page's memory. */
export async function accessToken(settings: OidcSettings, signal: AbortSignal): Promise<Credentials> {
  if (!window.isSecureContext) {
    throw new Error('OpenID Connect needs HTTPS. Give the console a certificate.');
  }
  const popup = window.open('', '_blank', 'popup,width=520,height=680');
  if (!popup) {
    throw new Error('The browser has blocked the sign-in window. Allow popups for this page.');
  }
  const responses = new BroadcastChannel(OIDC_CHANNEL);
  const provider = providerOf(settings);
  try {
    const { OidcClient, WebStorageStateStore, InMemoryWebStorage } = await import('oidc-client-ts');
    const client = new OidcClient({
      authority: settings.issuer,
      client_id: settings.clientId,
      scope: settings.scope,
      redirect_uri: new URL('oidc.html', location.href).href,
      requestTimeoutInSeconds: 10,
      stateStore: new WebStorageStateStore({ store: new InMemoryWebStorage() }),
    });
    const request = await client.createSigninRequest({});
    popup.opener = null;
    popup.location.replace(request.url);
    const granted = await client.processSigninResponse(await responseTo(request.state.id, responses, signal));
    return { token: granted.access_token, provider, expires: granted.expires_at && 1000 * granted.expires_at };
  } catch (error) {
    throw signal.aborted ? error : new Error(explainProvider(error, provider, settings));
  } finally {
    responses.close();
    popup.close();
  }
}

function explainProvider(error: unknown, provider: string, { clientId }: OidcSettings): string {
  const { name, message } = error instanceof Error ? error : new Error(String(error));
  // A browser does not say whether the network or the provider's CORS rules have failed a request.
  if (name === 'TypeError' || name === 'ErrorTimeout') {
    return `The identity provider ${provider} cannot be reached. Check that it runs, and that it allows requests from ${location.origin}.`;
  }
  const code = error instanceof Error && 'error' in error ? String(error.error) : message;
  const reason = message === code ? code : `${code}: ${message}`;
  return code === 'access_denied'
    ? `The identity provider ${provider} has refused the sign-in (${reason}). Sign in as another user, or ask its administrator for access to the client ${clientId}.`
    : `The identity provider ${provider} has failed (${reason}). Try again, or ask its administrator to check the client ${clientId}.`;
}

function responseTo(state: string, responses: BroadcastChannel, signal: AbortSignal): Promise<string> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason));
    responses.onmessage = ({ data }: MessageEvent<string>) => {
      if (new URL(data).searchParams.get('state') === state) {
        resolve(data);
      }
    };
  });
}
