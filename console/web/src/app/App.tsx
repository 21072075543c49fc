import { useEffect, useState } from 'react';
import { hasStatus } from '../api/client';
import { useApi } from '../api/queries';
import { CallerContext } from '../api/session';
import { language } from '../i18n';
import { Loaded, Loading } from '../ui/status';
import { Login } from './Login';
import { Shell } from './Shell';

/** Shows the login page or the console. The key renders everything anew in another language. */
export function App() {
  const key = language.use();
  const identity = useApi('/whoami');
  if (hasStatus(identity.error, 401)) return <Login key={key} ended={identity.data !== undefined} />;
  return (
    <Loaded key={key} query={identity}>
      {(caller) => (
        <CallerContext value={caller}>
          <Shell />
        </CallerContext>
      )}
    </Loaded>
  );
}

/** Stands in for the console while a sign-in through OpenID Connect is finished, and shows why one failed. */
export function SigningIn({ outcome }: { outcome: Promise<Error | null> }) {
  const key = language.use();
  const [failure, setFailure] = useState<Error | null>(null);
  useEffect(() => void outcome.then(setFailure), [outcome]);
  if (failure) return <Login key={key} ended={false} failure={failure} />;
  return <Loading />;
}
