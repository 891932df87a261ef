import { useMutation, useQuery } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { Button, Checkbox, ErrorNotice, Field, Form, Notice, Segmented, textOf } from '../ui';
import { readCredentials } from './credentials-file';
import { type Credentials, logIn, type SignedIn } from './login';
import logo from './logo.svg';
import { accessToken, providerOf } from './oidc';
import { loadSettings, type OidcSettings } from './settings';

/** Apart from the inboxes of applications, so that a user who only reads needs no permission for those. */
const INBOX_PREFIX = '_INBOX.console';
const METHODS = { password: 'Password', token: 'Token', file: 'Credentials file' };

export function SignIn({ notice, onSignedIn }: { notice: string; onSignedIn: (signedIn: SignedIn) => void }) {
  const [method, setMethod] = useState<keyof typeof METHODS>('password');
  const [inboxPrefix, setInboxPrefix] = useState('');
  const [staysSignedIn, setStaysSignedIn] = useState(false);
  const oidc = useQuery({ queryKey: ['settings'], queryFn: loadSettings }).data?.oidc;
  const attempt = useRef(new AbortController());
  const signIn = useMutation({
    mutationFn: async (source: FormData | OidcSettings) => {
      attempt.current.abort();
      attempt.current = new AbortController();
      const credentials =
        source instanceof FormData ? await credentialsOf(source) : await accessToken(source, attempt.current.signal);
      return logIn({ credentials, inboxPrefix: inboxPrefix.trim() || INBOX_PREFIX, staysSignedIn });
    },
    onSuccess: onSignedIn,
  });

  return (
    <main className="sign-in">
      <div className="card stack">
        <h1 className="brand">
          <img src={logo} alt="" /> NATS console
        </h1>
        <p className="muted">Sign in as a NATS user. The system account sees the servers, any other its own data.</p>
        {notice && <Notice tone="warn">{notice}</Notice>}
        {!window.isSecureContext && (
          <Notice tone="warn">This page is not encrypted: others on the network can read what you enter.</Notice>
        )}
        {oidc && <Button onClick={() => signIn.mutate(oidc)}>Continue with {providerOf(oidc)}</Button>}
        <Segmented label="Method" options={METHODS} value={method} onChange={setMethod} />
        <Form onSubmit={signIn.mutate}>
          {method === 'password' && (
            <>
              <Field label="User" hint="Leave both empty if the server requires no login.">
                <input name="user" autoComplete="username" autoCapitalize="none" />
              </Field>
              <Field label="Password">
                <input name="password" type="password" autoComplete="current-password" />
              </Field>
            </>
          )}
          {method === 'token' && (
            <Field label="Token">
              <input name="token" type="password" autoComplete="off" required />
            </Field>
          )}
          {method === 'file' && (
            <Field label="Credentials file" hint="A .creds file or an NKey seed. The seed does not leave this page.">
              <input name="file" type="file" required />
            </Field>
          )}
          <Checkbox
            label="Stay signed in when this tab reloads"
            checked={staysSignedIn}
            onChange={(event) => setStaysSignedIn(event.target.checked)}
          />
          <details>
            <summary>Advanced</summary>
            <Field label="Inbox prefix" hint={`If you may not subscribe to ${INBOX_PREFIX}.>`}>
              <input
                value={inboxPrefix}
                placeholder={INBOX_PREFIX}
                onChange={(event) => setInboxPrefix(event.target.value)}
              />
            </Field>
          </details>
          <ErrorNotice error={signIn.error} />
          <Button type="submit" variant="primary" busy={signIn.isPending && signIn.variables instanceof FormData}>
            Sign in
          </Button>
        </Form>
      </div>
    </main>
  );
}

async function credentialsOf(form: FormData): Promise<Credentials> {
  const file = form.get('file');
  if (file instanceof File) {
    const { jwt, seed } = readCredentials(new Uint8Array(await file.arrayBuffer()));
    if (!seed) {
      throw new Error(`${file.name} has no user seed. Choose a .creds file or an NKey seed.`);
    }
    return jwt ? { jwt, seed } : { seed };
  }
  return form.has('token')
    ? { token: textOf(form, 'token').trim() }
    : { user: textOf(form, 'user'), password: textOf(form, 'password') };
}
