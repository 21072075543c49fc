import { useEffect, useState } from 'react';
import { useLocation } from 'wouter';
import { hasStatus } from '../api/client';
import { useApi } from '../api/queries';
import { CallerContext, useAdministrationNeedsLogin } from '../api/session';
import { language, t } from '../i18n';
import { sentence } from '../i18n/sentences';
import { Loaded, Loading } from '../ui/status';
import { Login } from './Login';
import { optionalLogin } from './optionalLogin';
import { isAdministration } from './routes';
import { Shell } from './Shell';
import { storedEdits } from './unsaved';

/** Shows the login page or the console. The key renders everything anew in another language. */
export function App() {
  const key = language.use();
  const identity = useApi('/whoami');
  if (identity.error && hasStatus(identity.error, 401))
    return <Login key={key} reason={reasonOf(identity.error, Boolean(identity.data?.user))} />;
  return (
    <Loaded key={key} query={identity}>
      {(caller) => (
        <CallerContext value={caller}>
          <Admitted />
        </CallerContext>
      )}
    </Loaded>
  );
}

/** Why the node asks for a login. Its other advice is for applications. */
function reasonOf({ message }: Error, wasLoggedIn: boolean) {
  if (storedEdits().length > 0) return t('Your login has ended. Your unpublished text is kept: log in to go on.');
  if (wasLoggedIn) return t('Your login has ended. Log in to go on.');
  const foreignName = /\. (.*--external-url.*)/.exec(message)?.[1];
  return foreignName && sentence(foreignName);
}

/** The console of a caller whom the node lets in. A visitor can leave it for the login, and come back. */
function Admitted() {
  const [here, navigate] = useLocation();
  const why = optionalLogin.use();
  const barred = useAdministrationNeedsLogin() && isAdministration(here);
  if (!why && !barred) return <Shell />;
  const leave = () => {
    optionalLogin.set(null);
    if (barred) navigate(`/${location.search}`, { replace: true });
  };
  const reason = why === 'chosen' ? undefined : t('Administration from another machine needs a login.');
  return <Login reason={reason} onLeave={leave} />;
}

/** Stands in for the console while a sign-in through OpenID Connect is finished, and shows why one failed. */
export function SigningIn({ outcome }: { outcome: Promise<Error | null> }) {
  const key = language.use();
  const [failure, setFailure] = useState<Error | null>(null);
  useEffect(() => void outcome.then(setFailure), [outcome]);
  if (failure) return <FailedSignIn key={key} failure={failure} />;
  return <Loading />;
}

function FailedSignIn({ failure }: { failure: Error }) {
  const { data, error } = useApi('/whoami');
  const optional = data?.auth === false;
  const reason = error ? reasonOf(error, false) : undefined;
  return <Login reason={reason} failure={failure} onLeave={optional ? () => location.reload() : undefined} />;
}
