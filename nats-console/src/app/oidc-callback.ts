import { OIDC_CHANNEL } from './settings';

// Not by `window.opener`, which a provider's Cross-Origin-Opener-Policy removes.
new BroadcastChannel(OIDC_CHANNEL).postMessage(location.href);
history.replaceState(null, '', location.pathname);
window.close();
