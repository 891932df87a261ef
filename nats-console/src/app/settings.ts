export interface OidcSettings {
  issuer: string;
  clientId: string;
  scope: string;
}

/** Carries the provider's response from the popup to the page. */
export const OIDC_CHANNEL = 'oidc-response';

/** What the server's `console` block says to the page. */
export async function loadSettings(): Promise<{ oidc?: OidcSettings }> {
  return (await fetch('config.json')).json();
}
