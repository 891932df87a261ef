import { OIDC_CHANNEL, type OidcSettings } from './settings';

/** Gets an access token by the authorization code flow with PKCE. The flow runs in a popup, so that its verifier stays in this page's memory. */
export async function accessToken(settings: OidcSettings, signal: AbortSignal): Promise<string> {
  if (!window.isSecureContext) {
    throw new Error('OpenID Connect needs HTTPS. Give the console a certificate.');
  }
  const popup = window.open('', '_blank', 'popup,width=520,height=680');
  if (!popup) {
    throw new Error('The browser has blocked the sign-in window. Allow popups for this page.');
  }
  const responses = new BroadcastChannel(OIDC_CHANNEL);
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
    return (await client.processSigninResponse(await responseTo(request.state.id, responses, signal))).access_token;
  } finally {
    responses.close();
    popup.close();
  }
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
